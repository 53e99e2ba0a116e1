import assert from 'node:assert/strict';
import { parse } from 'yaml';
import type { TutorialCluster } from '../tutorial-cluster.ts';
import { installKubectl } from '../tutorial-steps.ts';
import {
  applyClusterFile,
  block,
  commandsAfterRestore,
  inClone,
  line,
  setMachines,
  soon,
  span,
  withRepository,
} from './owner.ts';

export async function backUpToS3(cluster: TutorialCluster): Promise<void> {
  await cluster.inRootShell(withRepository(cluster, line('operate/backup', 'list --repository').replace('list', 'create')));
}

export async function backUpToFile(cluster: TutorialCluster): Promise<void> {
  await cluster.inRootShell(block('operate/backup', 'backup create cluster.backup'));
  assert.match(
    await inClone(cluster, block('operate/backup', '/root/cluster.backup') + block('operate/backup', 'backup verify')),
    /The backup is intact/,
  );
  const rescued = await inClone(cluster, `${block('operate/backup', 'mkdir rescued')}ls rescued/*; rm -r rescued`);
  assert.match(rescued, /PG_VERSION|postgres\.sql/);

  await cluster.inRootShell(`${span('operate/backup', 'apt install age')} -y`);
  assert.match(await cluster.inRootShell(`${block('operate/backup', 'age-keygen')}rm backup.key`), /The backup is intact/);
}

export async function restoreEverything(cluster: TutorialCluster): Promise<void> {
  await backUpToS3(cluster);
  const sharedSettings = async () => ({ ...parse(await cluster.inRootShell('flotilla settings')), machines: undefined });
  const before = await sharedSettings();
  for (const vm of cluster.vms) await vm.cutPower();
  setMachines(cluster, [await cluster.addVm('ubuntu'), await cluster.addVm('debian'), await cluster.addVm('debian')]);

  await inClone(cluster, block('operate/backup', 'install.sh'));
  const printed = await cluster.inRootShell(withRepository(cluster, line('operate/backup', 'restore latest')));
  const init = /flotilla init .*/.exec(printed)?.[0] ?? assert.fail(printed);
  await cluster.inRootShell(`${init} --node-name ${cluster.vm(0).name}`);
  await applyClusterFile(cluster);
  for (const command of commandsAfterRestore(printed)) await cluster.inRootShell(command);
  for (const vm of cluster.vms) await installKubectl(vm);
  if (cluster.isReplicated) await cluster.inRootShell(block('applications/replicated-database', 'delete endpoints'));

  assert.deepEqual(await sharedSettings(), before);
  await soon(cluster, 'flotilla status 2>&1', /Next backup: (\d|running on)/);
}
