// @test tier=release cluster=large

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, fileRequires, program } from '@flotilla/testing';
import { writeImageArchive } from '../harness/image-archive.js';
import { TestMachines } from '../harness/machines.js';
import { busyboxLayer } from '../harness/public-images.js';
import { machineHosts } from '../harness/requirements.js';

const { after, before, test } = fileRequires(machineHosts, program('busybox', 'kubectl'));

const slowMs = 180_000;
const init = 'flotilla init --disable=metrics,gateway,dns';

let machines: TestMachines;
let directory: string;

const sh = (machine: string, script: string) =>
  machines.output(machine, 'env', 'KUBECONFIG=/var/lib/flotilla/kubeconfig', 'sh', '-ec', script);
const runsOn = (controlPlane: string, node: string) =>
  eventually(
    `the pod runs on ${node}`,
    async () => assert.match(await sh(controlPlane, 'kubectl get pods -o wide'), new RegExp(`1/1 +Running .* ${node} `)),
    slowMs,
  );

before(async () => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-loaded-'));
  machines = await TestMachines.start('cp', 'late', 'restored');
});
after(async () => {
  await machines?.end();
  rmSync(directory, { recursive: true });
});

test('a pod with a loaded image starts on a machine that joined later', async () => {
  const archive = await writeImageArchive(await busyboxLayer(directory), { 'app:1': { Cmd: ['/bin/sleep', '9999'] } });
  await sh('cp', `${init}; flotilla image load ${archive}; kubectl cordon cp`);
  await sh('late', await sh('cp', 'flotilla token create --print-join-command'));
  await sh('cp', 'kubectl create deployment app --image=app:1');
  await runsOn('cp', 'late');
});

test('it starts after a restore on a new machine', async () => {
  await sh('cp', `flotilla backup create ${directory}/backup`);
  for (const machine of ['late', 'cp']) await machines.powerOff(machine);
  await sh('restored', `flotilla backup restore ${directory}/backup; ${init}`);
  await sh('restored', 'kubectl taint nodes --all node-role.kubernetes.io/control-plane- || true');
  await runsOn('restored', 'restored');
});
