import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { resourceTypes, trustedNamespacesAnnotation } from '@flotilla/api';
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
  /** Runs the steps, and returns the warnings and the resulting level of the namespace team. */
  const create = async (role = 'edit', namespace = 'team') => {
    const { steps, warnings } = await planSafety(client, { name: 'ann', role, namespaces: [namespace] }, () => {});
    for (const step of steps) await step.run();
    return {
      level: (await client.resource(resourceTypes.namespaces).get('team')).metadata.labels?.[enforceLabel],
      warnings: warnings.join('\n'),
    };
  };
  return { api, client, apply, label, create };
}

test('a role that runs pods gets Pod Security in a namespace that has none', async (t) => {
  const { create, label } = await start(t);
  assert.deepEqual(await create('view'), { level: undefined, warnings: '' });
  assert.deepEqual(await create(), { level: 'baseline', warnings: '' });
  await label('restricted');
  assert.deepEqual(await create(), { level: 'restricted', warnings: '' });
});

test("the cluster's default level is not replaced", async (t) => {
  const { api, create } = await start(t);
  api.fault = (request) =>
    request.includes('dryRun')
      ? { code: 403, reason: 'Forbidden', message: 'violates PodSecurity "restricted:latest"' }
      : undefined;
  assert.deepEqual(await create(), { level: undefined, warnings: '' });
});

test('a warning says when the user can become administrator', async (t) => {
  const { create, label } = await start(t);
  await label('privileged');
  assert.match((await create()).warnings, /^ann can become the cluster's administrator.*enforce=baseline$/);
  assert.match(
    (await create('edit', 'kube-system')).warnings,
    /^ann can become the cluster's administrator, through the credentials/,
  );
});

test('a namespace whose workload needs its node gets a warning instead of the label', async (t) => {
  const { apply, create } = await start(t);
  await apply(
    'v1',
    'Pod',
    { name: 'agent', namespace: 'team' },
    { spec: { hostNetwork: true, containers: [{ name: 'c', image: 'x' }] } },
  );
  const { level, warnings } = await create();
  assert.equal(level, undefined);
  assert.match(warnings, /administrator, through the access to nodes that Pod agent in namespace team has/);
});

test('an upgraded cluster gets warnings instead of the label', async (t) => {
  const { apply, create } = await start(t);
  await apply('v1', 'Namespace', { name: 'kube-system', annotations: { [trustedNamespacesAnnotation]: 'true' } });
  const { level, warnings } = await create();
  assert.equal(level, undefined);
  assert.match(warnings, /^ann can take the addresses.*\nann can become the cluster's administrator/);
});

test('a warning names the ServiceAccounts with roles outside the namespace', async (t) => {
  const { apply, create } = await start(t);
  const subjects = [{ kind: 'ServiceAccount', name: 'deployer', namespace: 'team' }];
  await apply(
    `${rbac}/v1`,
    'ClusterRoleBinding',
    { name: 'ci' },
    { roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'admin' }, subjects },
  );
  assert.match((await create()).warnings, /roles outside it: deployer\./);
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
