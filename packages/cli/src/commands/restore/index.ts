import { existsSync, readFileSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { recordBeforeRestore, withControlPlane } from '@flotilla/backup';
import { errorMessage } from '@flotilla/base';
import { backupFiles, type SavedCluster, StateDir } from '@flotilla/cluster';
import { restoreSteps, runSteps } from '@flotilla/machine';
import { systemClock } from '@flotilla/process';
import { ControlClient } from '@flotilla/supervisor';
import { withSelectedCluster } from '../../cluster-name.js';
import { defineCommand, type SelectionFlags } from '../command.js';
import { forceHelp } from '../down/index.js';
import { refuseBackup } from '../wrong-restore.js';

const nextSteps: Readonly<Record<SavedCluster['kind'], string>> = {
  machine: '[restore] The cluster is restored. On each other control plane, run "flotilla rejoin", then "flotilla start".',
  'store host': 'Restore the same file on every other store host, then run "flotilla start" on each.',
  local: 'Run "flotilla up" to start the cluster.',
  compose: 'Run "docker compose up -d" to start the cluster.',
};

type Flags = SelectionFlags & {
  readonly force: boolean;
  readonly restoreAccess: boolean;
  readonly dryRun: boolean;
};

export const restore = defineCommand<Flags>({
  name: 'restore',
  arguments: '<snapshot>',
  description: 'Restore the store from a snapshot, and keep its current data beside it',
  options: (command) =>
    void command
      .option('--force', `${forceHelp} (on a machine, pods keep running)`, false)
      .option('--restore-access', 'also bring back the users, join tokens and roles that have been withdrawn since', false)
      .option('--dry-run', 'only check the snapshot, and show the steps', false),
  async run([file = ''], options) {
    await refuseBackup(file, options.selection);
    const state = new StateDir(options.stateDir);
    const print = console.log;
    const { dryRun } = options;
    const record = {
      id: 'record',
      title: 'Record which objects, users and roles exist now',
      run: () => recordCluster(state, options.restoreAccess),
    };
    const steps = await restoreSteps(state, resolve(file), options.force, print);
    await runSteps(state, 'restore', [record, ...steps], { print, dryRun });
    if (dryRun) return 0;
    print(
      '[restore] A snapshot has only the store: volumes keep their current data, and images that were loaded or removed since must be loaded again',
    );
    const { beforeRestore, restoreReport } = backupFiles(state);
    if (existsSync(restoreReport)) process.stdout.write(readFileSync(restoreReport, 'utf8').replace(/^(?=.)/gm, '[restore] '));
    if (existsSync(beforeRestore)) print(`[restore] Once the cluster runs, ${restoreReport} lists what has come back`);
    const saved = state.load();
    if (saved !== undefined) {
      const text = nextSteps[saved.kind];
      print(saved.kind === 'local' ? withSelectedCluster(text, options.selection) : text);
    }
    return 0;
  },
});

/** The store is often broken when it has to be restored, so a failure only warns. */
async function recordCluster(state: StateDir, restoresAccess: boolean): Promise<void> {
  const { beforeRestore, restoreReport } = backupFiles(state);
  rmSync(restoreReport, { force: true });
  try {
    if ((await new ControlClient(state).supervisor()) === undefined) throw new Error('it is stopped');
    await withControlPlane(state, (plane) => recordBeforeRestore(plane, restoresAccess, systemClock.wallMs()));
  } catch (error) {
    // An interrupted restore may have left its record, which still applies.
    if (!existsSync(beforeRestore))
      console.log(
        `[restore] Warning: cannot read the current cluster (${errorMessage(error)}), so access that was withdrawn after the snapshot ` +
          'comes back; check "flotilla user list" and "flotilla token list" afterwards. Volumes that have moved since point to their former nodes',
      );
    else if (restoresAccess) rmSync(beforeRestore);
  }
}
