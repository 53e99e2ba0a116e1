// @test bundle

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { kubeconfigNames, storePeerUrl, writePrivate } from '@flotilla/cluster';
import { selfSignedPair } from '@flotilla/process';
import { savedControlPlane } from '../../testing/saved-control-plane.ts';
import { testMachine } from '../../testing/test-machine.ts';
import { StoreMembers } from '../store-members.ts';
import { lostTrustText } from './lost-trust.ts';

test('a node that has missed one or two CA rotations is told to reset or how to return', async (t) => {
  const [current, former] = await Promise.all([selfSignedPair(['127.0.0.1']), selfSignedPair(['127.0.0.1'])]);
  let code = 200;
  const api = createSecureServer({ ...current, allowHTTP1: true }, (_, response) => response.writeHead(code).end('{}'));
  await once(api.listen(0, '127.0.0.1'), 'listening');
  t.after(() => api.close());
  const server = `https://127.0.0.1:${(api.address() as AddressInfo).port}`;

  const state = savedControlPlane(t, testMachine('node1'));
  const textWith = (ca: string) => {
    const kubeconfig = {
      'current-context': 'a',
      contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
      clusters: [{ name: 'a', cluster: { server, 'certificate-authority-data': btoa(ca) } }],
      users: [{ name: 'a', user: { token: 'a' } }],
    };
    writePrivate(join(state.pki, kubeconfigNames.kubelet('node1')), JSON.stringify(kubeconfig));
    return lostTrustText(state);
  };

  assert.match((await textWith(former.ca)) ?? '', /replaced or retired, run "flotilla reset" here; otherwise, "flotilla start"/);
  assert.equal(await textWith(current.ca), undefined);
  code = 401;
  assert.match((await textWith(current.ca)) ?? '', /a certificate was rejected/);
});

/** @param codes the error code of each of two peers, or undefined for one that responds */
function textOfStoreHost(t: TestContext, ...codes: (string | undefined)[]) {
  const initialCluster = [1, 2, 3].map((n) => `cp${n}=${storePeerUrl(`192.0.2.${n}`)}`).join();
  const state = savedControlPlane(t, { member: { name: 'cp1', initialCluster, state: 'existing' } });
  const { machine, ...saved } = state.load()!;
  t.mock.method(state, 'load', () => ({ ...saved, kind: 'store host', storeHost: { host: machine?.host } }));
  t.mock.method(StoreMembers.prototype, 'list', async () => {
    const code = codes.shift();
    if (code !== undefined) throw Object.assign(new Error(code), { code });
    return [];
  });
  return lostTrustText(state);
}

test('a store host whose only running peer has another CA is told to reset or how to return', async (t) => {
  const text = await textOfStoreHost(t, 'ECONNRESET', 'ECONNREFUSED');
  assert.match(text ?? '', /"flotilla reset" here; otherwise, "flotilla rejoin"/);
});

test('a store host is not blamed for one outdated peer', async (t) => {
  assert.equal(await textOfStoreHost(t, 'UNABLE_TO_VERIFY_LEAF_SIGNATURE', undefined), undefined);
});

test('a store host is not blamed for peers that are off', async (t) => {
  assert.equal(await textOfStoreHost(t, 'ECONNREFUSED', 'ECONNREFUSED'), undefined);
});
