// @test tier=all bundle process=own

import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Persisted } from '@flotilla/api';
import { seededRandom } from '@flotilla/base';
import { StateDir } from '@flotilla/cluster';
import { eventually, fileRequires, program } from '@flotilla/testing';
import { recordingReporter, sampleBackup, streamOf } from '../../testing/fixtures.ts';
import { definitions } from '../../testing/round-trip/operator.ts';
import { Shop } from '../../testing/round-trip/shop.ts';
import { Tools } from '../../testing/round-trip/tools.ts';
import { titleOf } from '../live-objects.ts';
import { restoreNamespace } from '../restore-namespace.ts';

const { after, before, test } = fileRequires(program('helm', 'kubectl'));

function object(type: string, name: string, fields: object = {}, metadata: object = {}): object {
  const [apiVersion, kind] = type.split(/\/(?=[A-Z])/);
  return { apiVersion, kind, metadata: { name, namespace: 'site', ...metadata }, ...fields };
}

function pods(app: string, spec: object = {}, container: object = {}) {
  const template = {
    metadata: { labels: { app } },
    spec: { containers: [{ name: 'main', image: 'app', ...container }], ...spec },
  };
  return { selector: { matchLabels: { app } }, template };
}

const batch = { template: pods('batch', { restartPolicy: 'Never' }).template };
const tls = { type: 'kubernetes.io/tls', stringData: { 'tls.crt': 'certificate', 'tls.key': 'key' } };
const ownNamespace = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'site' } } };
const volumes = [
  { name: 'share', nfs: { server: 'nas.invalid', path: '/uploads' } },
  { name: 'tls', secret: { secretName: 'internal' } },
];
const originals = [
  object('v1/Namespace', 'site', {}, { labels: { tier: 'production', 'pod-security.kubernetes.io/warn': 'privileged' } }),
  object('v1/Secret', 'app', { stringData: { URL: 'postgres://web.site:5432' } }, { finalizers: ['example.com/clean-up'] }),
  object('v1/Secret', 'public', tls),
  object('v1/Secret', 'internal', tls),
  object('v1/Secret', 'flotilla-release.site.1', { type: 'flotilla.local/release' }),
  object('v1/PersistentVolumeClaim', 'static', {
    spec: {
      volumeName: 'share',
      storageClassName: '',
      accessModes: ['ReadWriteMany'],
      resources: { requests: { storage: '1Gi' } },
    },
  }),
  object(
    'apps/v1/Deployment',
    'web',
    { spec: { replicas: 2, ...pods('web', { volumes }) } },
    { annotations: { 'flotilla.local/application': 'site/shop' } },
  ),
  object('apps/v1/DaemonSet', 'agent', { spec: pods('agent', { hostNetwork: true }, { ports: [{ containerPort: 9100 }] }) }),
  object('batch/v1/CronJob', 'bill', { spec: { schedule: '0 3 1 1 *', jobTemplate: { spec: batch } } }),
  object('batch/v1/Job', 'import', { spec: batch }),
  object('v1/Pod', 'single', { spec: batch.template.spec }),
  object('autoscaling/v2/HorizontalPodAutoscaler', 'web', {
    spec: { minReplicas: 2, maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' } },
  }),
  object(
    'v1/Service',
    'web',
    { spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local', externalIPs: ['203.0.113.5'], ports: [{ port: 80 }] } },
    { annotations: { 'external-dns.alpha.kubernetes.io/hostname': 'shop.example.com', 'flotilla.local/aliases': 'the_web' } },
  ),
  object('networking.k8s.io/v1/Ingress', 'web', { spec: { rules: [{ host: 'shop.example.com' }] } }),
  object('networking.k8s.io/v1/NetworkPolicy', 'own', { spec: { podSelector: {}, ingress: [{ from: [ownNamespace] }] } }),
  object(
    'networking.k8s.io/v1/NetworkPolicy',
    'link.data',
    { spec: { podSelector: {} } },
    { labels: { 'flotilla.local/network-link': 'true' } },
  ),
  object('rbac.authorization.k8s.io/v1/RoleBinding', 'own', {
    roleRef: { kind: 'ClusterRole', name: 'view' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'site' }],
  }),
];

let tools: Tools;
before(async () => {
  tools = new Tools();
  await tools.start();
  await tools.apply([...definitions, ...originals]);
  await tools.run('kubectl', ['wait', 'crd', '--all', '--for=condition=Established']);
});
after(() => tools.stop());

const objectsOf = (namespace: string) => new Shop(tools, namespace, seededRandom(1)).objects();

async function copy(namespace: string, name: string, objects: readonly Persisted[]) {
  const plane = { state: new StateDir(join(tools.directory, name)), saved: {}, client: tools.client() };
  const backup = await sampleBackup({ manifest: { namespaces: [namespace], volumes: [] }, objects });
  const { reporter, ...printed } = recordingReporter();
  await restoreNamespace(plane as never, streamOf(backup), { namespace, copy: name, nodePairs: [], reporter });
  return { steps: printed.steps.join('\n'), warnings: printed.warnings.join('\n') };
}

test('a copy takes nothing from the original, and runs only what its printed commands start', async () => {
  const { steps, warnings } = await copy('site', 'staging', await objectsOf('site'));
  const copied = await objectsOf('staging');
  const isOwn = ({ kind, metadata }: Persisted) =>
    !['ReplicaSet', 'ControllerRevision', 'Event'].includes(kind) && !['default', 'kube-root-ca.crt'].includes(metadata.name);
  assert.deepEqual(copied.filter(isOwn).map(titleOf).sort(), [
    'CronJob bill',
    'DaemonSet agent',
    'Deployment web',
    'Namespace staging',
    'NetworkPolicy own',
    'PersistentVolumeClaim static',
    'RoleBinding own',
    'Secret app',
    'Secret internal',
    'Service web',
  ]);

  const text = JSON.stringify(copied, (key, value) => (/^managedFields$|last-applied|copy-of$/.test(key) ? undefined : value));
  assert.doesNotMatch(text, /"site|nodePort|203\.0\.113|example\.com|"nfs"|hostPort|hostNetwork|volumeName|production/);
  for (const kept of [
    '"staging/shop"',
    'the_web',
    '"suspend":true',
    '"storageClassName":"standard"',
    'pod-security.kubernetes.io/warn',
  ])
    assert.ok(text.includes(kept), kept);
  for (const warned of [/nfs volume share/, /agent gets no hostPort/, /no data for claim static/]) assert.match(warnings, warned);
  assert.match(steps, /name a Service in site.*: Secret app$/m);

  for (const [, command = ''] of steps.matchAll(/^ +kubectl (.*)$/gm))
    await tools.run('kubectl', command.replaceAll("'", '').split(' '));
  await eventually(async () => {
    const started = await objectsOf('staging');
    const apps = started.filter(({ kind }) => kind === 'Pod').map(({ metadata }) => metadata.labels?.['app']);
    assert.deepEqual([...new Set(apps)].sort(), ['agent', 'web']);
    assert.match(JSON.stringify(started), /"suspend":false/);
  });
});

test('a copy of what Helm, kubectl and an operator have made runs nothing, and its deletion leaves the original alone', async () => {
  const shop = new Shop(tools, 'shop', seededRandom(1));
  await shop.build();
  const saved = await shop.settledObjects();

  await copy('shop', 'rehearsal', saved);
  assert.match((await copy('shop', 'rehearsal', saved)).steps, /No object of namespace rehearsal was missing/);
  const copied = await objectsOf('rehearsal');
  const isActive = (one: Persisted) => ['Pod', 'Job'].includes(one.kind) || one.apiVersion.includes('example.com');
  assert.deepEqual(copied.filter(isActive).map(titleOf), []);
  assert.doesNotMatch(JSON.stringify(copied), /helm\.sh\/release\.v1|release-namespace":"shop"/);

  await tools.run('kubectl', ['delete', 'namespace', 'rehearsal']);
  const versions = (objects: readonly Persisted[]) =>
    objects.map((one) => `${titleOf(one)} ${one.metadata.resourceVersion}`).sort();
  assert.deepEqual(versions(await shop.objects()), versions(saved));
});

test('a name that is taken or invalid is refused', async () => {
  await assert.rejects(copy('site', 'default', []), /namespace default exists, and is no copy of site/);
  await assert.rejects(copy('site', 'site', []), /--as names the original/);
  await assert.rejects(copy('site', 'Not/Valid', []), /no name for a namespace/);
});
