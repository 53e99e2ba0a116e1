import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { resourceTypes } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import { applyObject } from '@flotilla/cluster';
import type { Step } from '../../local/operation.js';
import { createUserSteps, listUsers, revokeUserSteps } from './users.js';

const expires = '2031-01-01T00:00:00Z';
const hourMs = 3_600_000;

async function start(t: TestContext) {
  const api = await FakeCluster.start();
  t.after(() => api.stop());
  api.proxied = (request) => (request.includes('/token') ? { status: { token: 't', expirationTimestamp: expires } } : undefined);
  const client = api.client();
  await applyObject(client, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  for (const name of ['view', 'edit'])
    await applyObject(client, { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name } });
  return client;
}

/** Starts a command again and again, and lets it get one step further each time. */
async function interruptAtEveryStep(plan: () => Promise<readonly Step[]>): Promise<void> {
  const { length } = await plan();
  for (let count = 1; count <= length; count++) for (const step of (await plan()).slice(0, count)) await step.run();
}

test('creating, changing and revoking a user complete after an interruption at any step', async (t) => {
  const client = await start(t);
  const create = (role: string, ...namespaces: string[]) =>
    interruptAtEveryStep(() => createUserSteps(client, { name: 'ann', role, namespaces }, hourMs, () => {}));
  await create('edit');
  assert.deepEqual(await listUsers(client), [{ name: 'ann', role: 'edit', namespaces: ['*'], expires }]);
  await create('view', 'shop');
  assert.deepEqual(await listUsers(client), [{ name: 'ann', role: 'view', namespaces: ['shop'], expires }]);
  await interruptAtEveryStep(() => revokeUserSteps(client, 'ann'));
  assert.deepEqual([await listUsers(client), (await client.resource(resourceTypes.roleBindings).list()).items], [[], []]);
  await assert.rejects(revokeUserSteps(client, 'ann'), /has no user "ann"/);
});

test('rejects an invalid name, role, namespace or lifetime before any step', async (t) => {
  const client = await start(t);
  for (const [change, ttlMs, message] of [
    [{ name: 'a,b' }, hourMs, /invalid user name/],
    [{ name: 'default' }, hourMs, /reserved/],
    [{ role: 'veiw' }, hourMs, /no ClusterRole "veiw"/],
    [{ namespaces: [''] }, hourMs, /no namespace ""/],
    [{}, 0, /--ttl/],
  ] as const)
    await assert.rejects(
      createUserSteps(client, { name: 'ann', role: 'view', namespaces: [], ...change }, ttlMs, () => {}),
      message,
    );
});
