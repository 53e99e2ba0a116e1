// @test tier=release cluster=small
// @test reads=packages/docs/operate/backup.md,packages/docs/reference/backup.md

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, fileRequires, isolatedNetwork, program, requires } from '@flotilla/testing';
import { flotilla } from '../harness/cluster.ts';
import { output, run } from '../harness/command.ts';
import { localVolumeManifests, volumesDirectory } from '../harness/local-volume.ts';
import { docsBlock } from '../harness/readme.ts';
import { releasedPackage, releaseInHistory } from '../systemd/artifacts.ts';

const { afterEach, beforeEach, test } = fileRequires(isolatedNetwork, program('age-keygen', 'kubectl', 'restic'));

const slowMs = 180_000;
const up = 'up --bare --nodes=1 --control-planes=1 --hosts=loopback';
let directory: string;
const options = () => ({
  cwd: directory,
  timeoutMs: slowMs,
  env: { FLOTILLA_STATE_DIR: `${directory}/state`, KUBECONFIG: `${directory}/state/kubeconfig`, RESTIC_PASSWORD: 'secret' },
});
const prelude = `flotilla() { "${flotilla}" "$@"; }; old() { node package/packages/cli/bundle/main.js "$@"; }; exec 2>&1`;
const sh = (script: string) => output('bash', ['-ec', `${prelude}; ${script}`], options());

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-restore-'));
});
afterEach(async () => {
  await run(flotilla, ['down', '--wipe'], options());
  rmSync(directory, { recursive: true });
});

/** Creates a Secret, and a volume with a file. */
async function addData(): Promise<string> {
  const path = `${volumesDirectory(readFileSync(`${directory}/state/cluster.json`, 'utf8'))}/data`;
  writeFileSync(
    `${directory}/volume.json`,
    localVolumeManifests('data', await sh('kubectl get nodes -o jsonpath={..metadata.name}'), path),
  );
  await sh(
    `mkdir -p ${path}; echo precious >${path}/file; kubectl create -f volume.json; kubectl create secret generic s --from-literal=k=v`,
  );
  await eventually('the claim is bound', async () => assert.match(await sh('kubectl get pvc data'), /Bound/));
  return path;
}

async function hasData(path: string): Promise<void> {
  await eventually('the restore is complete', () => !existsSync(`${directory}/state/restore`), slowMs);
  assert.equal(
    await sh(`kubectl get secret s -o jsonpath={.data.k}; kubectl get pv data -o jsonpath={.spec.local.path}`),
    `dg==${path}`,
  );
  assert.equal(readFileSync(`${path}/file`, 'utf8'), 'precious\n');
}

test('an encrypted file restores a cluster whose every resource is encrypted at rest, and names a path that is too long', async () => {
  const providers = [{ aesgcm: { keys: [{ name: 'one', secret: Buffer.alloc(32, 1).toString('base64') }] } }];
  const config = {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['*.*'], providers }],
  };
  writeFileSync(`${directory}/config.json`, JSON.stringify(config));
  const start = (path: string) =>
    sh(`flotilla ${up} --component-arg=apiserver:--encryption-provider-config=${directory}/${path}`);
  await start('config.json');
  const path = await addData();
  await sh(`kubectl run bare --image=none --overrides='{"spec":{"nodeSelector":{"no":"node"}}}'`);
  await sh(`cd ${path}; for i in $(seq 25); do mkdir ${'d'.repeat(200)}; cd d*; done`);

  const [keygen, create, verify] = docsBlock('packages/docs/operate/backup.md', 'age-keygen').trim().split('\n');
  assert.match(
    await sh(`${keygen}\nset +e; ${create}\necho "exit $?"`),
    /is partial:\n.*default\/data.*longer than 4095 bytes.*exit 3/s,
  );
  assert.match(await sh(`${verify}`), /intact.*partial/s);
  await sh('flotilla down --wipe; test ! -e state; flotilla backup restore cluster.backup --identity backup.key');
  await start('state/pki/encryption-config.yaml');
  await hasData(path);
  assert.equal(await sh('kubectl get pods -o name'), 'pod/bare\n');
  assert.match(await sh('flotilla status'), /left out or changed data of volume data.*longer than 4095 bytes/s);
});

test('a restored cluster fills an empty hostPath before its pod starts, and leaves one that has data', async () => {
  await sh(`flotilla ${up}`);
  for (const name of ['kept', 'lost']) {
    const storage = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
    const claimRef = { namespace: 'default', name };
    const main = {
      name: 'main',
      image: 'flotilla/pause',
      command: ['sh', '-c', `cat ${directory}/${name}/file; exec sleep 999`],
      volumeMounts: [{ name, mountPath: '/data' }],
    };
    const volumes = [{ name, persistentVolumeClaim: { claimName: name } }];
    const items = Object.entries({
      PersistentVolume: { ...storage, claimRef, capacity: { storage: '1Gi' }, hostPath: { path: `${directory}/${name}` } },
      PersistentVolumeClaim: { ...storage, resources: { requests: { storage: '1Gi' } } },
      Pod: { containers: [main], volumes, terminationGracePeriodSeconds: 0 },
    }).map(([kind, spec]) => ({ apiVersion: 'v1', kind, metadata: { name }, spec }));
    writeFileSync(`${directory}/objects.json`, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await sh(`mkdir ${name}; echo saved >${name}/file`);
    await eventually('the objects are created', () => sh('kubectl apply -f objects.json'));
  }
  const ready = 'kubectl wait pods --all --for=condition=Ready --timeout=150s >/dev/null';
  await sh(`${ready}; flotilla backup create cluster.backup; flotilla down --wipe; rm -r lost; echo newer >kept/file`);

  assert.match(await sh('flotilla backup restore cluster.backup'), /only if that is empty: default\/kept, default\/lost/);
  await sh(`flotilla ${up}; ${ready}`);
  assert.equal(await sh('kubectl logs kept; kubectl logs lost'), 'newer\nsaved\n');
  await eventually('the restore is complete', () => !existsSync(`${directory}/state/restore`), slowMs);
  await sh('flotilla backup create again.backup');
});

test('a rehearsal runs no pod, even after a restart, until the printed command starts it', async () => {
  const command = (name: string) => `--image=flotilla/pause -- sh -c 'touch ${directory}/ran/${name}; exec sleep 999'`;
  await sh(`flotilla ${up}; mkdir ran`);
  await eventually('the pod is created', () => sh(`kubectl run single --command ${command('single')}`));
  await sh(`kubectl create deployment web ${command('web')}; kubectl create job task ${command('task')}`);
  const allRan = async () => assert.equal(await sh('ls ran'), 'single\ntask\nweb\n');
  await eventually('the pods run', allRan, slowMs);

  await sh('flotilla backup create cluster.backup; flotilla down --wipe; rm ran/*');
  const printed = await sh('flotilla backup restore cluster.backup --no-schedule');
  await sh(`flotilla ${up}; flotilla down; flotilla ${up.replace('--bare', '--no-bare')}`);
  await eventually('all pods are held', async () => assert.match(await sh('kubectl get pods'), /(SchedulingGated.*){3}/s));
  assert.match(await sh('flotilla why || true'), /flotilla backup start default/);
  assert.equal(await sh('ls ran'), '');

  await sh(printed.match(/flotilla backup start --all.*/)?.[0] ?? assert.fail(printed));
  await eventually('the pods run again', allRan, slowMs);
});

test("a rehearsal leaves the original's backups and heartbeat alone, and its users wait to be resumed", async (t) => {
  let heartbeats = 0;
  const receiver = createServer((request, response) => {
    if (request.method === 'GET') heartbeats++;
    response.end();
  }).listen(0, '127.0.0.1');
  t.after(() => receiver.close());
  await once(receiver, 'listening');
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  const repository = '--repository repository';
  const backups = async () => [
    ...(await sh(`flotilla backup list ${repository}`)).matchAll(/^(\w{8}) +\S+ +(\w{8})\S+ +complete$/gm),
  ];

  await sh(`flotilla ${up}; FLOTILLA_ALERT_WEBHOOK=${url} FLOTILLA_ALERT_HEARTBEAT=${url} flotilla alerts set --format slack`);
  await assert.rejects(sh('flotilla user create ann --role view'), /--all-namespaces/);
  await sh('flotilla user create ann --role view --namespace default >ann');
  await sh(`flotilla backup create ${repository}; kubectl create configmap orders; flotilla backup create ${repository}`);
  const [[, earlier] = [], [, newest, original] = []] = await backups();

  const printed = await sh(`flotilla down --wipe; flotilla backup restore ${earlier} ${repository}`);
  heartbeats = 0;
  await sh(`flotilla ${up}; flotilla alerts set --cluster rehearsal`);
  await assert.rejects(sh('kubectl --kubeconfig ann get pods'), /must be logged in/);
  await sh(`flotilla backup schedule ${repository} --every 24h --keep 1; flotilla backup now`);
  assert.match(
    await sh('flotilla status || true'),
    new RegExp(`user resume ann.*alerts confirm.*delete-branch ${original}`, 's'),
  );
  assert.equal(heartbeats, 0);

  await sh(printed.match(/^ +flotilla (user resume|alerts confirm).*/gm)?.join('\n') ?? assert.fail(printed));
  await sh('kubectl --kubeconfig ann get pods');
  await eventually('the heartbeat URL is called', () => heartbeats > 0, slowMs);

  const [, , rehearsal] = (await backups()).at(-1) ?? [];
  assert.match(await sh(`flotilla backup list latest ${repository}`), new RegExp(`Cluster: +${rehearsal}`));
  await sh('flotilla down --wipe');
  await assert.rejects(sh(`flotilla backup restore latest ${repository}`), /has branched/);
  const deletion = docsBlock('packages/docs/reference/backup.md', 'delete-branch');
  await sh(deletion.replace('BRANCH', `${rehearsal} --force`).replace(/s3:\S+/, 'repository'));
  assert.deepEqual(
    (await backups()).map(([, id]) => id),
    [earlier, newest],
  );
  await sh(`flotilla backup restore latest ${repository}; flotilla ${up}; kubectl get configmap orders`);
});

test(
  'the backup file, repository and schedule of release e8d1eb9a keep working',
  requires(releaseInHistory('e8d1eb9a')),
  async () => {
    await sh(`tar -xf ${await releasedPackage('e8d1eb9a')}; old ${up}`);
    const path = await addData();
    const status = () => sh('kubectl -n kube-system get configmaps -o jsonpath={..annotations}');
    await sh('old backup create old.backup; old backup schedule --repository repository --every 1m --keep 2');
    await eventually('the old release has a backup', async () => assert.match(await status(), /last-success/), slowMs);
    const list = async () =>
      (await sh('flotilla backup list --repository repository')).match(/^[0-9a-f]{8}(?= .*complete$)/gm) ?? [];
    await sh('old down; cp -r repository old-repository');
    const [oldId] = await list();

    await sh(`flotilla ${up}`);
    await eventually('the schedule continues', async () => assert.match(await status(), /last-backup/), slowMs);
    assert.equal((await list())[0], oldId);
    await eventually('retention counts the old backup', async () => assert.notEqual((await list())[0], oldId), slowMs, 5_000);
    assert.match(await sh('flotilla status'), /Last backup: \S+, complete, by .*\n +Next backup: /);

    for (const source of ['old.backup', 'latest --repository old-repository']) {
      await sh(`flotilla down --wipe; flotilla backup verify ${source}; flotilla backup restore ${source}; flotilla ${up}`);
      await hasData(path);
    }
    await sh(`flotilla down --wipe; flotilla backup restore latest --repository repository; flotilla ${up}`);
    await eventually('the schedule is shown', async () => assert.match(await sh('flotilla status'), /Next backup: 2/), slowMs);
  },
);
