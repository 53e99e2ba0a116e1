import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kinds, type Node, proxyIdentity } from '@flotilla/api';
import { eventually } from '@flotilla/testing';
import { startControllers } from '../../testing/running-controllers.js';
import { proxyMigrationController } from './proxy-migration.js';

const apiGroup = 'rbac.authorization.k8s.io';

test("upgraded nodes are removed from the proxy's legacy ClusterRoleBindings, and are never added again", async (t) => {
  const { client, stop } = await startControllers([proxyMigrationController]);
  t.after(stop);
  const nodes = client.resource(kinds.nodes);
  const bindings = client.resource(kinds.clusterRoleBindings);
  const addNode = (name: string, kubeletVersion: string, labels = {}) =>
    nodes.create({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, labels },
      status: { nodeInfo: { kubeletVersion } },
    } as Node);
  const annotate = (name: string, value: string | null) =>
    nodes.patch(name, { metadata: { annotations: { [proxyIdentity.annotation]: value } } });
  const expect = (subjects: Record<string, string>) =>
    eventually('the bindings follow the nodes', async () => {
      const { items } = await bindings.list();
      const found = items.map((binding) => [binding.metadata.name, binding.subjects?.map(({ name }) => name).join()]);
      assert.deepEqual(Object.fromEntries(found), subjects);
    });

  await addNode('cp', 'v1.34.0+flotilla', { 'node-role.kubernetes.io/control-plane': '' });
  for (const name of ['a', 'b']) await addNode(name, 'v1.34.0+flotilla');
  await addNode('stock', 'v1.34.3');
  for (const name of ['flotilla:node-proxier', 'flotilla:node-network-policies', 'own'])
    await bindings.create({
      apiVersion: `${apiGroup}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name },
      roleRef: { apiGroup, kind: 'ClusterRole', name: 'role' },
      subjects: [{ apiGroup, kind: 'Group', name: 'system:nodes' }],
    });
  const kept = { own: 'system:nodes', 'flotilla:node-proxier': 'system:nodes' };
  await expect({ ...kept, 'flotilla:node-network-policies': 'system:node:a,system:node:b' });
  await annotate('a', 'true');
  await expect({ ...kept, 'flotilla:node-network-policies': 'system:node:b' });
  await annotate('a', null);
  await annotate('b', 'true');
  await expect(kept);
  await annotate('a', 'true');
  await nodes.delete('stock');
  await expect({ own: 'system:nodes' });
});
