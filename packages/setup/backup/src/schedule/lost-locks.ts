// restic's exclusive lock stops every backup, and outlives a process that loses power for 30 minutes. Its host name does not
// prove whose it is, because clusters may have machines of the same name. So a control plane records each process that prunes.
import { rmSync } from 'node:fs';
import { errorMessage } from '@flotilla/base';
import { backupFiles, identify, isAlive, readIdentity, type StateDir, writePrivate } from '@flotilla/cluster';
import type { ControlPlane } from '../access/control-plane.js';
import { NoRepositoryError } from '../locations/presence.js';
import type { PruneRecorder } from '../locations/repository.js';
import { scheduledRepository } from '../locations/scheduled-repository.js';
import type { Reporter } from '../reporter.js';
import type { SharedSchedules } from '../schedule-state/shared-schedules.js';

export function pruneRecorder(state: StateDir, reporter: Reporter): PruneRecorder {
  const { pruneRecord } = backupFiles(state);
  return {
    add(pid) {
      const identity = identify(pid);
      try {
        if (identity !== undefined) writePrivate(pruneRecord(pid), JSON.stringify(identity));
      } catch (error) {
        // A full disk must not prevent the deletion that may free it.
        reporter.warn(`failed to record the process that deletes old backups: ${errorMessage(error)}`);
      }
    },
    remove: (pid) => rmSync(pruneRecord(pid), { force: true }),
  };
}

/** Removes the locks of the recorded processes that have ended. A failure only warns, and keeps the records for the next run. */
export async function removeLostLocks({ state }: ControlPlane, schedules: SharedSchedules, reporter: Reporter): Promise<void> {
  const records = backupFiles(state).pruneRecords.map((path) => ({ path, identity: readIdentity(path) }));
  const ended = records.filter(({ identity }) => identity === undefined || !isAlive(identity));
  if (ended.length === 0) return;

  const pids = ended.flatMap(({ identity }) => identity?.pid ?? []);
  let hasFailed = false;
  for (const { repository } of (await schedules.list()).flatMap(({ settings }) => settings ?? [])) {
    try {
      await (await scheduledRepository(repository, reporter)).removeLocksOf(pids);
    } catch (error) {
      if (error instanceof NoRepositoryError) continue; // Such as a directory on another control plane.
      hasFailed = true;
      reporter.warn(`failed to remove the lock of an interrupted deletion, which expires by itself: ${errorMessage(error)}`);
    }
  }
  if (!hasFailed) for (const { path } of ended) rmSync(path, { force: true });
}
