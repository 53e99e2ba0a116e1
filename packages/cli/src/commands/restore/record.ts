import { readFileSync, rmSync } from 'node:fs';
import { recordBeforeRestore, recordUnknownCluster, withControlPlane } from '@flotilla/backup';
import { errorMessage } from '@flotilla/base';
import { backupFiles, type StateDir, writePrivate } from '@flotilla/cluster';
import type { restoreSteps } from '@flotilla/machine';
import { systemClock } from '@flotilla/process';
import { ControlClient } from '@flotilla/supervisor';
import { pathExists } from '@flotilla/system';

type Steps = Awaited<ReturnType<typeof restoreSteps>>;

/**
 * Adds steps to a restore that record the cluster that it replaces. They read the running store or, if that fails, its
 * data directory once it has stopped.
 */
export function withRecord(steps: Steps, state: StateDir, restoresAccess: boolean): Steps {
  const first = {
    id: 'record',
    title: 'Record which objects, users and roles exist now',
    run: () => recordRunning(state, restoresAccess),
  };
  const thenRecord = (step: Steps[number]): Steps[number] => ({
    ...step,
    async run() {
      await step.run();
      await recordStopped(state, restoresAccess);
    },
  });
  return [first, ...steps.map((step) => (step.id === 'stop' ? thenRecord(step) : step))];
}

async function recordRunning(state: StateDir, restoresAccess: boolean): Promise<void> {
  rmSync(backupFiles(state).restoreReport, { force: true });
  try {
    if ((await new ControlClient(state).supervisor()) === undefined) return;
    await withControlPlane(state, (plane) => recordBeforeRestore(plane, restoresAccess, systemClock.wallMs()));
  } catch {
    // `recordStopped` tries again, and reports its failure.
  }
}

/** The store is often broken when it has to be restored, so a failure does not stop the restore. */
async function recordStopped(state: StateDir, restoresAccess: boolean): Promise<void> {
  const { beforeRestore } = backupFiles(state);
  if (pathExists(beforeRestore)) {
    // The record may be that of an interrupted restore, which has already replaced the data.
    writePrivate(beforeRestore, JSON.stringify({ ...JSON.parse(readFileSync(beforeRestore, 'utf8')), restoresAccess }));
    return;
  }

  try {
    await withControlPlane(state, (plane) => recordBeforeRestore(plane, restoresAccess, systemClock.wallMs(), 'stopped'));
  } catch (error) {
    // A store host has no API server, before whose start the restored store could be changed.
    const isReviewed = state.load()?.specs.some(({ component }) => component === 'apiserver') === true;
    if (isReviewed) recordUnknownCluster(state, restoresAccess);

    const access =
      isReviewed && !restoresAccess
        ? 'its users come back suspended, and its join tokens are dropped'
        : 'access that was withdrawn after the snapshot comes back; check "flotilla user list" and "flotilla token list" afterwards';
    console.log(
      `[restore] Warning: cannot read the current cluster (${errorMessage(error)}), so ${access}. Volumes that have moved since point to their former nodes`,
    );
  }
}
