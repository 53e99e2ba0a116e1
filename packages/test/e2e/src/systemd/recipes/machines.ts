import assert from 'node:assert/strict';
import type { SystemdHost } from '../host.js';
import { prints, type TutorialCluster } from '../tutorial-cluster.js';
import { installKubectl } from '../tutorial-steps.js';
import { backUpToS3 } from './backups.js';
import { answering, applyClusterFile, block, line, renewKubeconfig, setMachines, soon, vmWithData } from './owner.js';

async function addMachine(cluster: TutorialCluster): Promise<SystemdHost> {
  const vm = await cluster.addVm('ubuntu');
  setMachines(cluster, [...cluster.vms, vm]);
  await applyClusterFile(cluster);
  await installKubectl(cluster, vm);
  return vm;
}

export async function patchAndReboot(cluster: TutorialCluster): Promise<void> {
  const vm = cluster.vm(1);
  const step = (text: string) => block('maintenance', text).replace('vm2', vm.name);
  assert.match(await cluster.inRootShell(step('drain')), / drained$/m);
  await vm.shutDown(step('reboot'));
  await vm.boot();
  await cluster.inRootShell(step('flotilla start'), vm);
  assert.match(await cluster.inRootShell(step('uncordon')), / uncordoned$/m);
}

export async function retireMachine(cluster: TutorialCluster): Promise<void> {
  const old = await vmWithData(cluster);
  const successor = await addMachine(cluster);
  setMachines(
    cluster,
    cluster.vms.filter((vm) => vm !== old),
  );
  const retire = `${line('operations', 'flotilla retire').replace('cp1', old.name)} --to ${successor.name}`;
  assert.match(await cluster.inRootShell(retire), /is retired, and still has its data/);
  await renewKubeconfig(cluster);

  await cluster.inRootShell(answering(block('operations', 'reset --dry-run'), { '[y/N]': 'y' }), old);
  await old.output('test ! -e /var/lib/flotilla/data');
  await old.cutPower();
}

export async function replaceMachine(cluster: TutorialCluster): Promise<void> {
  await backUpToS3(cluster);
  const lost = await vmWithData(cluster);
  await lost.cutPower();
  cluster.alerts.length = 0;
  setMachines(
    cluster,
    cluster.vms.filter((vm) => vm !== lost),
  );
  await soon(cluster, `kubectl --request-timeout=10s get node ${lost.name}`, /NotReady/);
  await prints(async () => cluster.alerts.join('\n'), new RegExp(`"summary":"[^"]*${lost.name}`));

  const replace = line('operations', 'flotilla replace').replace('cp1', lost.name);
  assert.match(await cluster.inRootShell(answering(replace)), /is out of the cluster/);
  await addMachine(cluster);
}
