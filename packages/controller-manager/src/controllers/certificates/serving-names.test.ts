import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Node } from '@flotilla/api';
import { foreignName } from './serving-names.js';
import type { Asked } from './signer-rules.js';

test('a kubelet may serve for its own node, and for nobody else', () => {
  const node = (name: string, ...addresses: readonly string[]): Node => ({
    ...{ apiVersion: 'v1', kind: 'Node', metadata: { name }, spec: {} },
    status: { addresses: addresses.map((address) => ({ type: 'InternalIP', address })) },
  });
  const neighbours = {
    nodes: [node('n', '10.0.0.1', '10.0.0.9', '10.96.0.1', '127.0.0.1'), node('m', '10.0.0.2', '10.0.0.9')],
    apiAddresses: ['10.0.0.3', '10.96.0.1'],
  };
  const asked = (dnsNames: readonly string[], addresses: readonly string[], commonName = 'system:node:n'): Asked => {
    return { commonName, organizations: ['system:nodes'], dnsNames, addresses, emails: [], urls: [] };
  };
  assert.equal(foreignName(asked(['n'], ['10.0.0.1']), neighbours), undefined);
  for (const [request, problem] of [
    [asked(['n', 'kubernetes'], []), /"kubernetes" is not the name/],
    [asked([], ['10.0.0.2']), /10\.0\.0\.2 is not an exclusive address/],
    [asked([], ['10.0.0.9']), /10\.0\.0\.9 is not an exclusive address/],
    [asked([], ['10.96.0.1']), /10\.96\.0\.1 is not an exclusive address/],
    [asked([], ['127.0.0.1']), /127\.0\.0\.1 is not/],
    [asked(['x'], [], 'system:node:x'), /node "x" does not exist/],
  ] as const)
    assert.match(foreignName(request, neighbours) ?? '', problem);
});
