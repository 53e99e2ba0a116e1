import assert from 'node:assert/strict';
import { block, commandsAfterRestore, inClone, line, setMachines, withRepository } from '../../../systemd/recipes/owner.ts';
import { installKubectl } from '../../../systemd/tutorial-steps.ts';
import { stateInBackup } from '../releases.ts';
import { setInDns, type Turn, withOutage } from '../site.ts';
import { perform, undisturbed } from '../terminal.ts';
import { validUsers } from './credentials.ts';
import { createCluster, rentVm } from './machines.ts';
import { backUp, lastCompleteBackup, removeLockOf } from './repository.ts';

/** The last backup, with the release that it has. If it has caught a release or a restore halfway, the owner creates another. */
async function backupBetweenReleases(turn: Turn) {
  const read = async () => {
    const backup = await lastCompleteBackup(turn);
    const state = stateInBackup(turn.site.applications.site.changes, backup.atMs);
    return state && { ...backup, state };
  };
  return (await read()) ?? (await backUp(turn).then(read)) ?? assert.fail('the repository does not list the new backup');
}

/** Takes the backup by its ID, because the schedule may save a later one without the deleted namespace. */
export async function restoreNamespace(turn: Turn): Promise<void> {
  const { id, atMs, state } = await undisturbed(turn, () => backupBetweenReleases(turn));
  const fromMs = Date.now();
  await withOutage(turn, async () => {
    await perform(turn, line('setup/production', 'delete namespace'));
    turn.rolledBack.push({ fromMs: atMs, toMs: Date.now() });

    await perform(turn, withRepository(turn.cluster, line('operate/backup', '--namespace site').replace('ID', id)));
    await perform(turn, 'kubectl -n site rollout status deployment/web');
  });
  turn.site.applications.site.changes.push({ ...state, fromMs, toMs: Date.now() });
}

/** Starts with a backup, so that every setting and user must come back. */
export async function restoreCluster(turn: Turn): Promise<void> {
  const { cluster, site } = turn;
  const backupMs = Date.now();
  await backUp(turn);

  turn.wasAllDown = true;
  await withOutage(turn, async () => {
    const lost = [...cluster.vms];
    await Promise.all([...lost, site.lostVm].map((vm) => vm?.destroy()));
    site.lostVm = undefined;
    turn.rolledBack.push({ fromMs: backupMs, toMs: Date.now() });
    setMachines(cluster, await Promise.all([rentVm(turn), rentVm(turn), rentVm(turn)]));

    await inClone(cluster, block('operate/backup', 'install.sh'));
    await removeLockOf(turn, lost);
    const printed = await perform(turn, withRepository(turn.cluster, line('operate/backup', 'restore latest')));
    const init = printed.match(/flotilla init --.*/g)?.at(-1) ?? assert.fail(`restore printed no init command:\n${printed}`);
    await perform(turn, `${init} --node-name ${cluster.vm(0).name}`);
    await createCluster(turn);
    const users = await perform(turn, line('security/users', 'user list'));
    assert.equal(users.match(/ suspended$/gm)?.length ?? 0, validUsers(turn).length, `users are not suspended:\n${users}`);
    for (const command of commandsAfterRestore(printed)) await perform(turn, command);

    for (const vm of cluster.vms) await installKubectl(vm);
    await setInDns(site, cluster.vms, true);
  });
}
