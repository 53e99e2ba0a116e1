// @test tier=all cluster=small process=one-node

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, fileRequires, until } from '@flotilla/testing';
import { flotilla, type TestCluster } from '../harness/cluster.ts';
import { output } from '../harness/command.ts';
import { sharedCluster, useSharedCluster } from '../harness/shared-cluster.ts';
import { toolsImage } from '../harness/tools-image.ts';

const { after, before, test } = fileRequires(sharedCluster);

const podSpec = `
      terminationGracePeriodSeconds: 0
      containers: [{ name: main, image: "${toolsImage}", command: [sleep, "3600"], volumeMounts: [{ name: data, mountPath: /data }] }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]`;
const manifests = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: app }
spec:
  selector: { matchLabels: { app: app } }
  template:
    metadata: { labels: { app: app } }
    spec: ${podSpec}
---
apiVersion: batch/v1
kind: Job
metadata: { name: later }
spec:
  suspend: true
  template:
    spec: ${podSpec}
      restartPolicy: Never
---
apiVersion: v1
kind: Service
metadata: { name: app }
spec: { selector: { app: app }, ports: [{ port: 80 }] }`;

let cluster: TestCluster;
const inPod = (script: string) => cluster.kubectl(['exec', 'deploy/app', '--', 'sh', '-ec', script]);

async function backup(command: string, ...args: readonly string[]): Promise<string> {
  const { code, stderr } = await cluster.flotilla(`backup ${command}`, ...args);
  assert.equal(code, 0, stderr);
  return stderr;
}

before(async () => {
  cluster = await useSharedCluster('one node', 'backup');
  await cluster.kubectl(['apply', '-f', '-'], { stdin: manifests });
  await cluster.kubectl(['rollout', 'status', 'deploy/app']);
});
after(() => cluster.wipe());

test('a pod runs while its volume is uploaded, and a killed backup leaves no copy on its node', async () => {
  await inPod('dd if=/dev/zero of=/data/large bs=1M count=128'); // too large to be buffered, so the backup stalls
  const command = spawn(flotilla, ['backup', 'create', '-', `--state-dir=${cluster.stateDir}`]);
  const isPaused = async () => (await inPod('cat /proc/1/status')).includes('T (stopped)');
  const copies = () => output('find', [join(cluster.stateDir, 'data'), '-maxdepth', '2', '-name', 'volume-copies']);
  try {
    command.stdout.on('data', (chunk: Buffer) => chunk.includes('./large') && command.stdout.pause());
    await until(() => command.stdout.isPaused());
    assert.ok(!(await isPaused()));
    assert.notEqual(await copies(), '');
  } finally {
    command.kill('SIGKILL');
    command.stdout.destroy();
  }
  await until(async () => (await copies()) === '');
  await inPod('rm /data/large');
});

test('a closed terminal ends a backup, which leaves no file', async () => {
  const annotate = (value: string) => cluster.kubectl(['annotate', 'pods', '--all', `backup.flotilla.local/pre-hook${value}`]);
  await annotate('=["sleep", "3"]');
  const files = () => readdirSync(cluster.stateDir).filter((name) => name.startsWith('hangup'));
  const command = spawn(flotilla, ['backup', 'create', join(cluster.stateDir, 'hangup'), `--state-dir=${cluster.stateDir}`]);
  await until(() => files().length > 0);
  command.kill('SIGHUP');
  assert.deepEqual([await once(command, 'exit'), files()], [[null, 'SIGHUP'], []]);
  await annotate('-');
});

test('a bad hook costs only its volume, which an older backup supplies after a restore', async () => {
  const [complete, partial] = [join(cluster.stateDir, 'complete'), join(cluster.stateDir, 'partial')];
  await inPod('echo older >/data/file');
  await backup('create', complete);
  await cluster.kubectl(['create', 'configmap', 'newer']);
  await cluster.kubectl(['annotate', 'pods', '--all', 'backup.flotilla.local/pre-hook=["false"]']);
  await eventually('the kubelet runs the hook', async () => {
    const { code, stderr } = await cluster.flotilla('backup create', partial);
    assert.match(stderr, /is partial:\n +volume backup\/data is missing: .*pre-hook of pod backup\/app/);
    assert.equal(code, 3);
  });
  await cluster.kubectl(['delete', 'deploy/app', 'job/later', 'pvc/data', 'configmap/newer', '--cascade=foreground']);
  await eventually('the volume is deleted', async () =>
    assert.doesNotMatch(await cluster.kubectl(['get', 'pv']), /backup\/data/),
  );

  assert.match(
    await backup('restore', partial, '-n', 'backup'),
    /no data for claim data.*because controllers create them: .*Pod app-/s,
  );
  await cluster.kubectl(['get', 'configmap/newer']);
  await backup('restore', complete, '-n', 'backup');
  assert.equal(await eventually('the pod runs', () => inPod('cat /data/file')), 'older\n');
});

test('restores a deleted namespace with its volume, and never overwrites an existing one', async () => {
  const file = join(cluster.stateDir, 'backup.tar');
  await inPod('echo saved-text >/data/file; chmod 640 /data/file; ln -s /etc/passwd /data/link');
  const serviceIp = () => cluster.kubectl(['get', 'svc/app', '-o', 'jsonpath={.spec.clusterIP}']);
  const ipBefore = await serviceIp();
  await backup('create', file);
  assert.ok(readFileSync(file).includes('saved-text'));
  await cluster.kubectl(['delete', 'namespace', 'backup']);

  await backup('restore', file, '--namespace=backup');
  const found = await eventually('the pod runs', () => inPod('cat /data/file; stat -c %a /data/file; readlink /data/link'));
  assert.equal(found, 'saved-text\n640\n/etc/passwd\n');
  assert.equal(await serviceIp(), ipBefore);
  const owners = await cluster.kubectl(['get', 'rs', '-o', 'jsonpath={..ownerReferences[*].uid}']);
  assert.equal(owners, await cluster.kubectl(['get', 'deploy/app', '-o', 'jsonpath={.metadata.uid}']));

  await inPod('echo newer >/data/file');
  assert.match(
    await backup('restore', file, '--namespace=backup'),
    /claim data exists.*No object of namespace backup was missing/s,
  );
  assert.equal(await inPod('cat /data/file'), 'newer\n');
});

test('a copy has the data in volumes of its own, runs only what is started, and leaves the original alone', async (t) => {
  const file = join(cluster.stateDir, 'to-copy.tar');
  const disk = mkdtempSync(join(tmpdir(), 'flotilla-disk-'));
  t.after(() => rmSync(disk, { recursive: true }));
  writeFileSync(join(disk, 'file'), 'on-disk\n');
  const size = { accessModes: ['ReadWriteMany'], storageClassName: '' };
  const volume = { ...size, capacity: { storage: '1Gi' }, hostPath: { path: disk } };
  const claim = { ...size, volumeName: 'backup-disk', resources: { requests: { storage: '1Gi' } } };
  const items = [
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'backup-disk' }, spec: volume },
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'disk' }, spec: claim },
  ];
  await cluster.kubectl(['apply', '-f', '-'], { stdin: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
  t.after(() => cluster.kubectl(['delete', 'pv', 'backup-disk', '--wait=false']));

  const files = join(cluster.stateDir, 'app.yaml');
  const withDisk = manifests
    .replaceAll('[sleep, "3600"]', '[httpd, -f]')
    .replaceAll('mountPath: /data }', '$&, { name: disk, mountPath: /disk }')
    .replaceAll('claimName: data } }', '$&, { name: disk, persistentVolumeClaim: { claimName: disk } }');
  writeFileSync(files, withDisk.replace(/---\napiVersion: batch.*?(?=---)/s, ''));
  const deploy = async (namespace: string) => {
    const { code, stdout, stderr } = await cluster.flotilla('deploy', '-n', namespace, '--app=app', '-f', files);
    assert.equal(code, 0, stdout + stderr);
  };
  await deploy('backup');
  await eventually('the new pod runs', () => inPod('echo original >/data/file; cat /disk/file'));
  await backup('create', file);
  const versions = () =>
    cluster.kubectl(['get', 'deploy,svc,pvc,secrets', '-o', 'jsonpath={.items[*].metadata.resourceVersion}']);
  const before = await versions();

  const inCopy = (...args: readonly string[]) => cluster.kubectl(['-n', 'backup-copy', ...args]);
  const report = await backup('restore', file, '-n', 'backup', '--as', 'backup-copy');
  assert.match(report, /^ +kubectl -n backup-copy scale deployment\/app --replicas=1$/m);
  assert.equal(await inCopy('get', 'pods,jobs,secrets', '-o', 'name'), '');
  assert.match(
    await backup('restore', file, '-n', 'backup', '--as', 'backup-copy'),
    /No object of namespace backup-copy was missing/,
  );

  await deploy('backup-copy');
  const script = 'cat /data/file /disk/file; echo copy | tee /data/file >/disk/file';
  assert.equal(await inCopy('exec', 'deploy/app', '--', 'sh', '-ec', script), 'original\non-disk\n');

  await cluster.kubectl(['delete', 'namespace', 'backup-copy']);
  await eventually("the copy's volumes are erased", async () =>
    assert.doesNotMatch(await cluster.kubectl(['get', 'pv']), /backup-copy/),
  );
  assert.deepEqual([await inPod('cat /data/file /disk/file'), await versions()], ['original\non-disk\n', before]);
});
