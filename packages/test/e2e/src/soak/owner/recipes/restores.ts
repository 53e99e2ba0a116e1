import assert from 'node:assert/strict';
import { block, commandsAfterRestore, inClone, line, setMachines, withRepository } from '../../../systemd/recipes/owner.js';
import { installKubectl } from '../../../systemd/tutorial-steps.js';
import { setInDns, type Turn, withOutage } from '../site.js';
import { perform } from '../terminal.js';
import { createCluster, rentVm } from './machines.js';
import { backUp, lastCompleteBackup } from './repository.js';

/** Takes the backup by its ID, because the schedule may save a later one without the deleted namespace. */
export async function restoreNamespace(turn: Turn): Promise<void> {
  const { id, atMs } = await lastCompleteBackup(turn);
  await withOutage(turn, async () => {
    await perform(turn, line('setup/production', 'delete namespace'));
    turn.rolledBack.push({ fromMs: atMs, toMs: Date.now() });

    await perform(turn, withRepository(turn.cluster, line('operate/backup', '--namespace site').replace('ID', id)));
    await perform(turn, line('setup/production', 'rollout status'));
  });
}

/** Starts with a backup, so that every setting and user must come back. */
export async function restoreCluster(turn: Turn): Promise<void> {
  const { cluster, site } = turn;
  const backupMs = Date.now();
  await backUp(turn);

  turn.wasAllDown = true;
  await withOutage(turn, async () => {
    await Promise.all([...cluster.vms, site.lostVm].map((vm) => vm?.destroy()));
    site.lostVm = undefined;
    turn.rolledBack.push({ fromMs: backupMs, toMs: Date.now() });
    setMachines(cluster, await Promise.all([rentVm(turn), rentVm(turn), rentVm(turn)]));

    await inClone(cluster, block('operate/backup', 'install.sh'));
    const printed = await perform(turn, withRepository(turn.cluster, line('operate/backup', 'restore latest')));
    const init = printed.match(/flotilla init --.*/g)?.at(-1) ?? assert.fail(`restore printed no init command:\n${printed}`);
    await perform(turn, `${init} --node-name ${cluster.vm(0).name}`);
    await createCluster(turn);
    for (const command of commandsAfterRestore(printed)) await perform(turn, command);

    for (const vm of cluster.vms) await installKubectl(cluster, vm);
    await setInDns(site, cluster.vms, true);
  });
}
