// @test tier=release cluster=small process=three-nodes

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, fileRequires } from '@flotilla/testing';
import { checkout, type TestCluster } from '../harness/cluster.ts';
import { FolderStorage, folderDriver, folderManifest } from '../harness/folder-storage.ts';
import { startMetricsServer } from '../harness/metrics-server.ts';
import { recentKubectl } from '../harness/requirements.ts';
import { sharedCluster, useSharedCluster } from '../harness/shared-cluster.ts';
import { toolsImage } from '../harness/tools-image.ts';
import { whyIsRight } from '../harness/why-rule.ts';

const { after, before, test } = fileRequires(sharedCluster, recentKubectl);

let cluster: TestCluster;
before(async () => {
  cluster = await useSharedCluster('three nodes', 'workloads');
});
after(() => cluster?.wipe());

const kubectl = (...args: string[]) => cluster.kubectl(args);
const apply = (...items: readonly object[]) =>
  cluster.kubectl(['apply', '-f', '-'], { stdin: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
const images = (app: string) =>
  kubectl(
    'get',
    'pods',
    '-l',
    `app=${app}`,
    '-o',
    'jsonpath={range .items[*]}{.metadata.name}={.spec.containers[0].image} {end}',
  );
const template = (app: string, container: object = {}) => ({
  metadata: { labels: { app } },
  spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'c', image: 'flotilla/pause', ...container }] },
});
const apps = (kind: string, name: string, spec: object) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name },
  spec: { selector: { matchLabels: { app: name } }, template: template(name), ...spec },
});
const job = (command: readonly string[]) => ({
  template: { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: toolsImage, command }] } },
});

test('a StatefulSet completes a rolling update and a rollback', async () => {
  await apply(apps('StatefulSet', 'row', { replicas: 2, serviceName: 'row' }));
  await kubectl('rollout', 'status', 'sts/row', '--timeout=60s');
  await kubectl('set', 'image', 'sts/row', 'c=flotilla/pause:2');
  await kubectl('rollout', 'status', 'sts/row', '--timeout=60s');
  assert.equal(await images('row'), 'row-0=flotilla/pause:2 row-1=flotilla/pause:2 ');
  await kubectl('rollout', 'undo', 'sts/row');
  await kubectl('rollout', 'status', 'sts/row', '--timeout=60s');
  assert.equal(await images('row'), 'row-0=flotilla/pause row-1=flotilla/pause ');
});

test('a DaemonSet has a pod on every node', async () => {
  await apply(apps('DaemonSet', 'lamp', {}));
  await kubectl('rollout', 'status', 'ds/lamp', '--timeout=60s');
  const nodes = await kubectl('get', 'pods', '-l', 'app=lamp', '-o', 'jsonpath={.items[*].spec.nodeName}');
  assert.deepEqual(nodes.split(' ').sort(), ['node-1', 'node-2', 'node-3']);
});

test('an indexed Job counts its completions, and a CronJob creates a Job', async () => {
  const sums = {
    ...job(['sh', '-c', 'echo $((JOB_COMPLETION_INDEX * 2))']),
    completions: 3,
    parallelism: 2,
    completionMode: 'Indexed',
  };
  const tick = { schedule: '0 0 1 1 *', jobTemplate: { spec: job(['true']) } };
  await apply(
    { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'sums' }, spec: sums },
    { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'tick' }, spec: tick },
  );
  await kubectl('create', 'job', '--from=cronjob/tick', 'now');
  await kubectl('wait', '--for=condition=complete', 'job/sums', 'job/now', '--timeout=60s');
  assert.deepEqual((await kubectl('logs', '-l', 'job-name=sums')).trim().split('\n').sort(), ['0', '2', '4']);
});

test('a CSI volume is provisioned, attached and mounted, moves with its pod, and is backed up and restored', async (t) => {
  const storage = await FolderStorage.start(cluster);
  t.after(() => storage.stop());
  const claim = { accessModes: ['ReadWriteOnce'], storageClassName: 'folders', resources: { requests: { storage: '1Gi' } } };
  const writer = (nodeName: string) => {
    const command = ['sh', '-c', 'echo "$NODE" >> /data/log; exec sleep 1000'];
    const env = [{ name: 'NODE', value: nodeName }];
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'box' } }];
    const container = { name: 'c', image: toolsImage, command, env, volumeMounts: [{ name: 'data', mountPath: '/data' }] };
    const nodeSelector = { 'kubernetes.io/hostname': nodeName };
    const spec = { terminationGracePeriodSeconds: 0, nodeSelector, containers: [container], volumes };
    return { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'writer' }, spec };
  };
  const attached = () => kubectl('get', 'volumeattachments', '-o', 'jsonpath={.items[*].spec.nodeName}');
  await eventually('every node has the driver', async () => {
    const drivers = await kubectl('get', 'csinodes', '-o', 'jsonpath={.items[*].spec.drivers[*].name}');
    assert.equal(drivers, Array.from({ length: 3 }, () => folderDriver).join(' '));
  });
  await apply(...folderManifest, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'box' },
    spec: claim,
  });
  for (const node of ['node-1', 'node-2']) {
    await apply(writer(node));
    await kubectl('wait', '--for=condition=Ready', 'pod/writer', '--timeout=60s');
    assert.equal(await attached(), node);
    if (node === 'node-1') await kubectl('delete', 'pod', 'writer');
  }
  assert.equal(await kubectl('exec', 'writer', '--', 'cat', '/data/log'), 'node-1\nnode-2\n');

  const file = join(cluster.stateDir, 'csi.backup');
  const created = await cluster.flotilla('backup create', file);
  const [, namespace] = /Copied volume (\S+)\/box from node-2/.exec(created.stderr) ?? assert.fail(created.stderr);
  // With a kubeconfig, the restore works as on a workstation, without the store.
  for (const flags of [[], [`--kubeconfig=${cluster.kubeconfig}`]]) {
    await kubectl('exec', 'writer', '--', 'sh', '-c', 'echo damaged | tee /data/log /data/newer');
    await kubectl('delete', 'pod', 'writer');
    const restored = await cluster.flotilla('backup restore', file, `--namespace=${namespace}`, '--overwrite=box', ...flags);
    assert.equal(restored.code, 0, restored.stderr);
    await kubectl('wait', '--for=condition=Ready', 'pod/writer', '--timeout=60s');
    await eventually('the pod has only the saved files', async () =>
      assert.equal(await kubectl('exec', 'writer', '--', 'sh', '-c', 'cat /data/*'), 'node-1\nnode-2\nnode-2\n'),
    );
  }

  await kubectl('delete', 'pod', 'writer');
  await eventually('nothing stays attached', async () => assert.equal(await attached(), ''));
});

test('a claim is bound to a matching volume', async () => {
  const common = { storageClassName: 'by-hand', accessModes: ['ReadWriteOnce'] };
  const claim = { ...common, resources: { requests: { storage: '500Mi' } } };
  const volume = { ...common, capacity: { storage: '1Gi' }, hostPath: { path: '/tmp/cellar' } };
  await apply(
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'bottles' }, spec: claim },
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'cellar' }, spec: volume },
  );
  await eventually('the volume and the claim are bound', async () => {
    const phases = await kubectl('get', 'pv/cellar', 'pvc/bottles', '-o', 'jsonpath={.items[*].status.phase}');
    assert.equal(phases, 'Bound Bound');
  });
});

test('why finds no problem', () => whyIsRight(cluster));

test('why finds no problem in the example with probes, until its liveness probe fails', async () => {
  // The probe fails on purpose after a minute, which a loaded machine can take for this test.
  const manifest = readFileSync(join(checkout, 'packages/examples/probes.yaml'), 'utf8').replace('-mmin +1', '-mmin +60');
  await cluster.kubectl(['apply', '-f', '-'], { stdin: manifest });
  await whyIsRight(cluster);
  await kubectl('delete', 'pod', 'probed', '--now');
});

test('of the example pods, why reports only the one that crashes', async () => {
  const files = ['config', 'crash'].flatMap((name) => ['-f', join(checkout, `packages/examples/${name}.yaml`)]);
  await kubectl('apply', ...files);
  await whyIsRight(cluster, { problems: ['ContainerFails'] });
  await kubectl('delete', ...files, '--now');
});

test("a HorizontalPodAutoscaler scales on the metrics server's data", async (t) => {
  const names = ['busy-0', 'busy-1', 'busy-2'];
  t.after(await startMetricsServer(cluster, 'workloads', Object.fromEntries(names.map((name) => [name, ['c']]))));
  const busy = template('busy', { resources: { requests: { memory: '100Mi' } } });
  await apply(apps('StatefulSet', 'busy', { template: busy }));
  await kubectl('rollout', 'status', 'sts/busy', '--timeout=60s');
  const target = { type: 'Utilization', averageUtilization: 30 };
  await apply({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'busy' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'busy' },
      maxReplicas: 3,
      metrics: [{ type: 'Resource', resource: { name: 'memory', target } }],
    },
  });
  await kubectl('wait', 'sts/busy', '--for=jsonpath={.status.readyReplicas}=3', '--timeout=60s');
  assert.match(await kubectl('get', 'hpa', 'busy'), /memory: 100%\/30%/);
});
