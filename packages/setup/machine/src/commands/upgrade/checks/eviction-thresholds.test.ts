import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kinds } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import type { UpgradeSite } from './check.js';
import { evictionThresholdsCheck } from './eviction-thresholds.js';

test('an upgrade is refused only if a default threshold that returns is crossed', async (t) => {
  const cluster = await FakeCluster.start();
  t.after(() => cluster.stop());
  const node = cluster.storage.create(kinds.nodes, '', { metadata: { name: 'vm1' } });
  const status = { conditions: [{ type: 'Ready', status: 'True' }], nodeInfo: { kubeletVersion: 'v1.36.3+flotilla.0.9.0' } };
  cluster.storage.update(kinds.nodes, '', 'vm1', { ...node, status }, true);

  const causes = async (percentFree: number, evictionHard: object) => {
    const summary = { node: { fs: { availableBytes: percentFree, capacityBytes: 100 } } };
    const responses = { 'stats/summary': summary, configz: { kubeletconfig: { evictionHard } } };
    cluster.proxied = (request) => Object.entries(responses).find(([path]) => request.endsWith(path))?.[1];
    const findings = await evictionThresholdsCheck.find({ admin: cluster.client() } as UpgradeSite);
    return findings.map(({ object, cause }) => `${object}: ${cause}`).join('\n');
  };

  assert.match(await causes(12, { 'memory.available': '1Gi' }), /^Node vm1: .*keeps 15% of imagefs.available free[^\n]*$/);
  assert.equal(await causes(40, { 'memory.available': '1Gi' }), '');
  assert.equal(await causes(12, { 'memory.available': '1Gi', 'imagefs.available': '0%' }), '');
});
