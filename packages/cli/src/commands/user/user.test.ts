import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { resourceTypes } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import { applyObject } from '@flotilla/cluster';
import { enforceLabel, planSafety } from './namespace-safety.js';
import { remainingAccess } from './remaining-access.js';

const rbac = 'rbac.authorization.k8s.io';

async function start(t: TestContext) {
  const api = await FakeCluster.start();
  t.after(() => api.stop());
  // The fake API server would store a dry run.
  api.fault = (request) =>
    request.includes('dryRun') ? { code: 403, reason: 'Forbidden', message: 'exceeded quota' } : undefined;
  const client = api.client();
  const apply = (apiVersion: string, kind: string, metadata: object, fields: object = {}) =>
    applyObject(client, { apiVersion, kind, metadata, ...fields });
  const label = (level: string) => apply('v1', 'Namespace', { name: 'team', labels: { [enforceLabel]: level } });
  for (const name of ['kube-system', 'team']) await apply('v1', 'Namespace', { name });
  const role = (name: string, verb: string, resources: readonly string[]) =>
    apply(`${rbac}/v1`, 'ClusterRole', { name }, { rules: [{ apiGroups: ['*'], verbs: [verb], resources }] });
  await role('view', 'get', ['pods']);
  await role('edit', 'create', ['pods']);
  await role('admin', 'create', ['pods', 'rolebindings']);
  await role('owner', '*', ['*']);
  await role('configure', 'patch', ['configmaps']);
  /** Runs the steps, and returns the resulting level of the namespace team. */
  const create = async (role = 'edit', ...namespaces: string[]) => {
    const grant = { name: 'ann', role, namespaces: namespaces.length > 0 ? namespaces : ['team'] };
    for (const step of await planSafety(client, grant, () => {})) await step.run();
    return (await client.resource(resourceTypes.namespaces).get('team')).metadata.labels?.[enforceLabel];
  };
  const bind = (namespace: string | undefined, name: string, subject: object) =>
    apply(
      `${rbac}/v1`,
      namespace === undefined ? 'ClusterRoleBinding' : 'RoleBinding',
      { name, namespace },
      { roleRef: { apiGroup: rbac, kind: 'ClusterRole', name }, subjects: [subject] },
    );
  return { api, client, apply, label, create, bind };
}

const deployer = { kind: 'ServiceAccount', name: 'deployer', namespace: 'team' };

test('a role that runs pods gets Pod Security in a namespace that has none', async (t) => {
  const { create, label } = await start(t);
  assert.equal(await create('view'), undefined);
  assert.equal(await create(), 'baseline');
  await label('restricted');
  assert.equal(await create(), 'restricted');
});

test("the cluster's default level is not replaced", async (t) => {
  const { api, create } = await start(t);
  api.fault = (request) =>
    request.includes('dryRun')
      ? { code: 403, reason: 'Forbidden', message: 'violates PodSecurity "restricted:latest"' }
      : undefined;
  assert.equal(await create(), undefined);
});

test('a user who could become an administrator is refused', async (t) => {
  const { create, label } = await start(t);
  await assert.rejects(create('owner'), /ann could become the cluster's administrator.*role owner can remove.*--all-namespaces/s);
  for (const role of ['edit', 'configure']) await assert.rejects(create(role, 'kube-system'), /the cluster's own credentials/);
  await label('privileged');
  await assert.rejects(create(), /kubectl label --overwrite namespace team \S+enforce=baseline/);
});

test('a namespace whose workload needs its node is refused, except for a viewer', async (t) => {
  const { apply, create } = await start(t);
  const spec = { hostNetwork: true, containers: [{ name: 'c', image: 'x' }] };
  await apply('v1', 'Pod', { name: 'agent', namespace: 'team' }, { spec });
  await assert.rejects(create(), /In namespace team, Pod agent has access to nodes/);
  assert.equal(await create('view', 'team', 'kube-system'), undefined);
});

test('a namespace whose ServiceAccount has a role that reaches outside it is refused', async (t) => {
  const { create, bind } = await start(t);
  for (const subject of [
    deployer,
    { kind: 'User', name: 'system:serviceaccount:team:deployer' },
    { kind: 'Group', name: 'system:serviceaccounts:team' },
  ]) {
    await bind(undefined, 'admin', subject);
    await assert.rejects(create(), /reach outside it: (deployer|the group system:serviceaccounts:team)\./);
  }

  await bind(undefined, 'admin', { kind: 'Group', name: 'staff' });
  await bind('team', 'owner', { kind: 'ServiceAccount', name: 'operator' });
  await assert.rejects(create(), /reach outside it: operator\./);
});

test("an application's roles in the user's own namespaces are no obstacle", async (t) => {
  const { apply, create, bind } = await start(t);
  await apply('v1', 'Namespace', { name: 'staging' });
  for (const namespace of ['team', 'staging']) await bind(namespace, 'admin', deployer);
  assert.equal(await create('admin', 'team', 'staging'), 'baseline');
});

test('a revocation names the access that the role let its user create', async (t) => {
  const { client, apply, label } = await start(t);
  const report = async (role: string, namespace = 'team') =>
    (await remainingAccess(client, { role, namespaces: [namespace] })).join('\n');
  await apply('v1', 'ServiceAccount', { name: 'spare', namespace: 'team' });
  await apply(
    `${rbac}/v1`,
    'RoleBinding',
    { name: 'friend', namespace: 'team' },
    { roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'edit' } },
  );
  assert.equal(await report('view'), '');
  assert.match(await report('edit'), /certs rotate-ca/);
  await label('baseline');
  assert.match(await report('edit'), /get all\n.*\n +kubectl -n team delete serviceaccount spare\n.*\n.*get secrets$/);
  assert.doesNotMatch(await report('edit'), /rotate-ca|RoleBindings/);
  assert.match(await report('admin'), /RoleBindings for other identities: friend\./);
  assert.match(await report('edit', '*'), /certs rotate-ca/);
});
