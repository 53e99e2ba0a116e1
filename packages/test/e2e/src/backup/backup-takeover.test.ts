// @test tier=release cluster=large
// @test reads=packages/docs/operate/backup.md,packages/docs/reference/backup.md

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, fileRequires, program } from '@flotilla/testing';
import { localVolumeManifests, volumesDirectory } from '../harness/local-volume.ts';
import { MachineWriter } from '../harness/machine-writer.ts';
import { TestMachines } from '../harness/machines.ts';
import { docsBlock } from '../harness/readme.ts';
import { machineHosts } from '../harness/requirements.ts';
import { startS3 } from '../harness/s3-server.ts';

const { after, before, test } = fileRequires(machineHosts, program('curl', 'restic', 'weed'));

const slowMs = 300_000;
const pollMs = 3_000;
const init = 'flotilla init --disable=metrics,gateway';
let machines: TestMachines;
let directory: string;

before(async () => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-takeover-'));
  machines = await TestMachines.start('s3', 'cp1', 'cp2', 'cp3', 'new');
});
after(async () => {
  await machines.end();
  rmSync(directory, { recursive: true });
});

test('backups continue after the loss of the machine that makes them, and restore every write before the last one', async (t) => {
  const { environment, repository } = await startS3(machines, 's3');
  const sh = (machine: string, script: string) =>
    machines.output(
      machine,
      'env',
      'KUBECONFIG=/var/lib/flotilla/pki/admin.conf',
      ...environment,
      'sh',
      '-ec',
      `exec 2>&1; ${script}`,
    );
  /** The manual's command that contains `text`. */
  const manual = (text: string, page = 'operate/backup.md') =>
    docsBlock(`packages/docs/${page}`, text)
      .split('\n')
      .find((line) => line.includes(text))!
      .replace(/s3:\S+/, repository);
  const statusShows = (machine: string, pattern: RegExp) =>
    eventually(
      `status shows ${pattern}`,
      async () => pattern.exec(await sh(machine, 'flotilla status')) ?? assert.fail(await sh(machine, 'flotilla status')),
      slowMs,
      pollMs,
    );
  const configMaps = async (machine: string) =>
    new Set((await sh(machine, 'kubectl get configmaps -o jsonpath={..metadata.name}')).split(' '));

  await sh('cp1', `${init}; cp $KUBECONFIG ${directory}/kubeconfig`);
  const joinCommand = await machines.output('cp1', 'flotilla', 'certs', 'upload');
  for (const name of ['cp2', 'cp3']) await sh(name, joinCommand);
  const volumes = volumesDirectory(await sh('cp1', 'cat /var/lib/flotilla/cluster.json'));
  for (const name of ['cp1', 'cp2']) {
    writeFileSync(`${directory}/volume.json`, localVolumeManifests(name, name, `${volumes}/${name}`));
    await sh(
      name,
      `mkdir -p ${volumes}/${name}; echo of ${name} >${volumes}/${name}/file; kubectl create -f ${directory}/volume.json`,
    );
  }
  await sh('cp1', 'kubectl wait pvc --all --for=jsonpath={.status.phase}=Bound; kubectl wait nodes --all --for=condition=Ready');
  const server = `https://${machines.address('cp2')}:6443`;
  const writer = await MachineWriter.start(machines, {
    machine: 's3',
    name: 'w',
    server,
    kubeconfig: `${directory}/kubeconfig`,
    folder: directory,
  });
  t.after(() => writer.stop());

  await sh('cp1', manual('backup schedule').replace('24h', '1m').replace('--keep 7', '--keep 1'));
  await eventually(
    'every control plane has checked the repository',
    async () => {
      const checks = await sh(
        'cp1',
        "kubectl -n kube-system get configmap flotilla-backup-cp1 -o 'jsonpath={..backup\\.flotilla\\.local/checks}'",
      );
      assert.deepEqual(JSON.parse(checks), { cp1: '', cp2: '', cp3: '' });
    },
    slowMs,
    pollMs,
  );
  await statusShows('cp2', /Last backup: \S+, complete, by cp1\n +Next backup: 2/);

  // With another's snapshot in the repository, a lock's host name does not prove whose it is.
  const restic = `restic --no-cache --quiet -r ${repository}`;
  await eventually(
    'another host has a snapshot',
    () => sh('cp2', `date | ${restic} backup --stdin --host=other`),
    slowMs,
    pollMs,
  );
  const findPrune = () =>
    sh('cp1', `timeout 20 sh -c 'until cat /var/lib/flotilla/backup-prune-*.json 2>&-; do sleep 0.02; done'`);
  const stopAtLock = async () => {
    const { pid } = JSON.parse(await findPrune());
    const step = `kill -CONT ${pid}; sleep 0.05; kill -STOP ${pid}`;
    return sh('cp1', `while :; do ${step}; ids=$(${restic} --no-lock list locks); [ -z "$ids" ] || break; done; echo $ids`);
  };
  const lock = (await eventually('cp1 is stopped while it deletes old backups', stopAtLock, slowMs)).trim();
  await machines.powerOff('cp1');
  await machines.reboot('cp1');
  const hasLock = async () => (await sh('cp2', `${restic} --no-lock list locks`)).includes(lock);
  assert.ok(await hasLock());
  await sh('cp1', 'flotilla start');
  await eventually('cp1 removes its lock', async () => assert.ok(!(await hasLock())), slowMs, pollMs);

  const record = '/var/lib/flotilla/backup-prune-1.json';
  await sh('cp3', `echo '{"pid":1,"startTicks":0}' >${record}`);
  await eventually(
    'a control plane without a schedule looks for its lock too',
    () => sh('cp3', `test ! -e ${record}`),
    slowMs,
    pollMs,
  );

  await statusShows('cp2', /Next backup: running on cp1/);
  await machines.powerOff('cp1');
  const lostMs = Date.now();
  const [, time = ''] = await statusShows('cp3', /volume default\/cp1 is missing.*Last backup: (\S+), partial, by cp[23]/s);
  t.diagnostic(`another control plane started a backup ${Math.round((Date.parse(time) - lostMs) / 1_000)} s after the loss`);
  await writer.writesSince(Date.now());
  await writer.stop();
  assert.deepEqual(writer.lost(await configMaps('cp3')), []);

  await sh('cp3', manual('unschedule --host', 'reference/backup.md').replace('HOST', 'cp1'));
  await machines.reboot('cp1');
  await sh('cp1', 'flotilla start');
  await eventually('cp1 drops its copy', () => sh('cp1', 'test ! -e /var/lib/flotilla/backup-schedule.json'), slowMs, pollMs);
  assert.doesNotMatch(await sh('cp1', 'flotilla status || true'), /backup/i);
  for (const name of ['cp1', 'cp2', 'cp3']) await machines.powerOff(name);

  const refusal = await sh('new', `! ${manual('restore latest').replace(/#.*/, '')}`);
  const [, completeId = '', partialId = ''] =
    /the last complete one is (\w+).*The latest is (\w+)/s.exec(refusal) ?? assert.fail(refusal);
  const restored = await sh('new', `${manual('restore latest').replace('latest', `${partialId} --no-schedule`)}\n${init}`);
  const [, createdAt = ''] =
    /created (\S+),.*is partial:\n +volume default\/cp1 is missing/s.exec(restored) ?? assert.fail(restored);
  assert.ok(Date.parse(createdAt) > lostMs);
  assert.deepEqual(writer.lost(await configMaps('new'), Date.parse(createdAt)), []);
  await statusShows('new', /left out or changed data of volume cp1.*Next backup: none/s);

  await sh('new', 'kubectl delete pvc cp1');
  await sh('new', manual('restore ID').replace('ID', completeId).replace('site', 'default'));
  await eventually('both volumes are back', async () =>
    assert.equal(await sh('new', `cat ${volumes}/*/file | sort`), 'of cp1\nof cp2\n'),
  );
});
