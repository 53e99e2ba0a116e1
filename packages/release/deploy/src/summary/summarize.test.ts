// @test tier=all

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { releaseRecordLabel, statusErrors } from '@flotilla/api';
import { silentLogger } from '@flotilla/base';
import { ApiClient, loadKubeconfig } from '@flotilla/client';
import { systemClock, systemRandom } from '@flotilla/process';
import { History, listReleases } from '@flotilla/records';
import { eventually, releaseRun, requires } from '@flotilla/testing';
import { accountWith, claim, manifest, ok, readsSecret, secret, useCluster, web, workload } from '../testing/releases.ts';
import { changesOf } from './release-changes.ts';
import { surveyApplications } from './summarize.ts';

const { cluster, newNamespace } = useCluster();
const { signal } = new AbortController();

async function withClient<T>(use: (client: ApiClient) => Promise<T>, moreHeaders = () => ({})): Promise<T> {
  const connection = await loadKubeconfig(cluster().kubeconfigPath);
  const client = new ApiClient({ connection, clock: systemClock, random: systemRandom, log: silentLogger, moreHeaders });
  return use(client).finally(() => client.close());
}

async function summariesOf(client: ApiClient, namespace: string | undefined) {
  return (await surveyApplications(client, { namespace, signal })).applications.map(({ summary }) => summary);
}

const healthIn = async (client: ApiClient, namespace: string) =>
  Object.fromEntries((await summariesOf(client, namespace)).map(({ name, health }) => [name, health]));

test('a healthy, a crashing, a failing, a stopped and a removed application differ', requires(releaseRun), async () => {
  const site = await newNamespace();
  const { namespace } = site;
  await ok(site.deploy([web({ spec: { replicas: 2 } })], { app: 'fine' }));
  for (const app of ['crashes', 'fails', 'gone']) await ok(site.deploy([workload('Deployment', app)], { app }));
  await ok(site.deploy([workload('Deployment', 'idle', { spec: { replicas: 0 } })], { app: 'idle' }));
  await ok(site.deploy([workload('Deployment', 'old', { spec: { replicas: 0 } }), claim('kept')], { app: 'removed' }));
  await ok(site.remove('removed'));
  await site.request('DELETE', 'deployments/gone');
  cluster().setPodFate({ namespace, labels: { app: 'crashes' } }, { exitCode: 1 });
  await site.request('PATCH', 'deployments/fails', { spec: { template: { spec: { nodeSelector: { no: 'node' } } } } });

  await withClient(async (client) => {
    const expected = {
      crashes: 'crashing',
      fails: 'failing',
      fine: 'healthy',
      gone: 'removed',
      idle: 'stopped',
      removed: 'removed',
    };
    await eventually('each has its state', async () => assert.deepEqual(await healthIn(client, namespace), expected));
    const fine = (await summariesOf(client, undefined)).find((one) => one.namespace === namespace && one.name === 'fine');
    assert.deepEqual([fine?.pods, fine?.lastRelease?.number, fine?.lastRelease?.result], [{ ready: 2, wanted: 2 }, 1, 'good']);
  });
});

test('a deleted workload is missing until the files are released without it', async () => {
  const site = await newNamespace();
  const idle = (name: string) => workload('Deployment', name, { spec: { replicas: 0 } });
  await ok(site.deploy([idle('web'), idle('worker')], { app: 'shop' }));
  await site.request('DELETE', 'deployments/worker');
  await withClient(async (client) => {
    await eventually(async () => assert.deepEqual(await healthIn(client, site.namespace), { shop: 'failing' }));
    for (let count = 0; count < 2; count++) await ok(site.deploy([idle('web')], { app: 'shop' }));
    const [shop] = await summariesOf(client, site.namespace);
    assert.deepEqual([shop?.health, shop?.lastRelease?.number], ['stopped', 2]);
  });
});

test('thirty applications without a good release take as many requests as one, and a damaged record harms only its own', async () => {
  const { namespace } = await newNamespace();
  const add = (name: string) => {
    const annotations = { 'flotilla.local/application': `${namespace}/${name}` };
    const deployment = workload('Deployment', name, { spec: { replicas: 0 }, annotations });
    const labels = { [releaseRecordLabel]: name };
    const record = { ...manifest('v1', 'Secret', ''), metadata: { name: `flotilla-release.${name}.1`, namespace, labels } };
    return [{ ...deployment, metadata: { ...deployment.metadata, namespace } }, record];
  };
  const requests = async () => {
    let count = 0;
    const read = (client: ApiClient) =>
      Promise.all([summariesOf(client, namespace), listReleases({ client, signal, namespace }, undefined)]);
    const [summaries, { warnings }] = await withClient(read, () => {
      count++;
      return {};
    });
    return { count, summaries, warnings };
  };

  await cluster().apply(add('app-0'));
  const one = await requests();
  await cluster().apply(Array.from({ length: 29 }, (_, index) => add(`app-${index + 1}`)).flat());
  const { count, summaries, warnings } = await requests();
  assert.deepEqual([count, summaries.length, warnings.length], [one.count, 30, 30]);
  assert.ok(summaries.every(({ health, lastRelease }) => health === 'stopped' && lastRelease?.result === 'unreadable'));
});

test('a user without Secrets sees the health, and an incomplete check is never healthy', async () => {
  const site = await newNamespace();
  const { namespace } = site;
  await ok(site.deploy([web()], { app: 'shop' }));
  const binding = { roleRef: { kind: 'ClusterRole', name: 'view' }, subjects: [{ kind: 'ServiceAccount', name: 'viewer' }] };
  const objects = [
    manifest('rbac.authorization.k8s.io/v1', 'RoleBinding', 'viewer', binding),
    ...accountWith([{ apiGroups: ['apps'], resources: ['deployments'], verbs: ['list'] }]),
  ];
  await cluster().apply(objects.map((object) => ({ ...object, metadata: { ...object.metadata, namespace } })));
  const as = (account: string) =>
    withClient(
      async (client) =>
        (await summariesOf(client, namespace)).map(({ health, pods, lastRelease }) => [health, pods, lastRelease]),
      () => ({ 'impersonate-user': `system:serviceaccount:${namespace}:${account}` }),
    );
  await eventually(async () => assert.deepEqual(await as('viewer'), [['healthy', { ready: 1, wanted: 1 }, undefined]]));
  await eventually(async () => assert.deepEqual(await as('ci'), [['unknown', undefined, undefined]]));

  await withClient(async (client) => {
    const request = client.request.bind(client);
    client.request = (raw) => (raw.path.endsWith('/events') ? Promise.reject(statusErrors.internalError('busy')) : request(raw));
    assert.deepEqual(await healthIn(client, namespace), { shop: 'unknown' });
  });
});

test("a release's changes name keys and images, and no secret value", async () => {
  const site = await newNamespace();
  const app = (version: string, password: string) => [
    secret({ PASSWORD: password }),
    claim(),
    web({ version, container: readsSecret }),
  ];
  await ok(site.deploy([...app('v1', 'first-value'), manifest('v1', 'ConfigMap', 'extra')], { app: 'shop' }));
  // As a volume's provisioner and an autoscaler do.
  await site.request('PATCH', 'persistentvolumeclaims/data', { metadata: { annotations: { bound: 'yes' } } });
  await site.request('PATCH', 'deployments/web', { spec: { replicas: 2 } });
  await ok(site.deploy(app('v2', 'first-value'), { app: 'shop', prunes: true }));
  await ok(site.deploy(app('v2', 'second-value'), { app: 'shop' }));

  const { namespace } = site;
  const { records } = await withClient((client) => History.open({ client, signal }, { namespace, name: 'shop' }));
  const lines = (kept: typeof records) =>
    kept.map((record) =>
      changesOf(namespace, kept, record)
        ?.map(({ action, object, details, images }) => [action, object, ...details, ...images].join(' '))
        .sort(),
    );
  assert.deepEqual(lines(records), [
    ['create configmap/extra', 'create deployment/web app:v1', 'create persistentvolumeclaim/data', 'create secret/app'],
    ['remove configmap/extra', 'update deployment/web labels image app:v2'],
    ['update deployment/web restarted', 'update secret/app PASSWORD'],
  ]);
  assert.deepEqual(lines(records.slice(2)), [undefined]);
});

test('a command that finds no application names the namespaces that have it', async () => {
  const [empty, other, home] = [await newNamespace(), await newNamespace(), await newNamespace()];
  await ok(home.deploy([web({ spec: { replicas: 0 } })], { app: 'wiki' }));
  await ok(other.deploy([web({ spec: { replicas: 0 } })], { app: 'blog' }));

  const namesHome = new RegExp(`name another namespace with -n: .*\\b${home.namespace}\\b`);
  assert.match(await empty.rollBack(), namesHome);
  assert.match(await empty.rollBack('deployment/web'), namesHome);
  assert.match(await empty.follow('--restart=deployment/web'), namesHome);
  assert.match(await empty.set({ set: ['web:A=1'], unset: [] }), namesHome);
  assert.match(
    await other.remove('wiki'),
    new RegExp(`has no application wiki; name another namespace with -n: ${home.namespace}$`),
  );
  assert.match(await other.follow('--restart=deployment/none'), /does not exist in namespace [\w-]+$/);
});
