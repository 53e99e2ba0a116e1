import { existsSync, readFileSync, rmSync } from 'node:fs';
import { backupAnnotations, hasReason, resourceTypes } from '@flotilla/api';
import { ConfigError, errorMessage } from '@flotilla/base';
import { backupFiles, writePrivate } from '@flotilla/cluster';
import type { ControlPlane } from './access/control-plane.js';
import { createBackup } from './create/create-backup.js';
import { errorTextMax, scheduleIntervalMsMin, scheduleRetryMs } from './limits.js';
import { Repository } from './locations/repository.js';
import type { RepositorySettings } from './locations/repository-settings.js';
import type { Reporter } from './reporter.js';

/**
 * The settings of scheduled backups, stored in the state directory. If they were in the API, anyone who can
 * write Secrets could redirect backups with the CA keys, and a restored copy of the cluster would delete the
 * original's backups.
 */
interface Schedule {
  readonly repository: RepositorySettings;
  readonly everyMs: number;
  readonly keep: number;
}

const namespace = 'kube-system';
const statusName = (host: string) => `flotilla-backup-${host}`;
const timeText = (ms: number) => new Date(ms).toISOString();

/** Saves the schedule. The supervisor starts the first backup within seconds. */
export async function setSchedule(plane: ControlPlane, schedule: Schedule): Promise<void> {
  if (!(schedule.everyMs >= scheduleIntervalMsMin)) throw new ConfigError('--every must be at least 1m');
  if (!Number.isInteger(schedule.keep) || schedule.keep < 1) throw new ConfigError('--keep must be a positive integer');
  await new Repository(schedule.repository).ensure();
  await writeStatus(plane, { [backupAnnotations.overdueAfter]: timeText(plane.client.clock.wallMs() + schedule.everyMs) });
  const files = backupFiles(plane.state);
  writePrivate(files.schedule, JSON.stringify(schedule));
  rmSync(files.nextBackup, { force: true });
}

export async function removeSchedule({ state, client, host }: ControlPlane): Promise<void> {
  rmSync(backupFiles(state).schedule, { force: true });
  try {
    await client.resource(resourceTypes.configMaps).delete(statusName(host), { namespace });
  } catch (error) {
    if (!hasReason(error, 'NotFound')) throw error;
  }
}

/** Creates a backup, deletes old ones, and records the result for `flotilla status` and `flotilla why`. */
export async function runScheduledBackup(plane: ControlPlane, reporter: Reporter): Promise<void> {
  const { clock } = plane.client;
  const files = backupFiles(plane.state);
  const postpone = (delayMs: number) => writePrivate(files.nextBackup, timeText(clock.wallMs() + delayMs));
  try {
    const { repository: settings, everyMs, keep }: Schedule = JSON.parse(readFileSync(files.schedule, 'utf8'));
    const startMs = clock.wallMs();
    const retryMs = Math.min(everyMs, scheduleRetryMs);
    postpone(retryMs); // Postpone the next run before starting, so that a crashing backup does not pause pods again and again.
    const repository = new Repository(settings);
    // Fail if the repository is gone, as with an unmounted disk, instead of creating a new one with `ensure`.
    await repository.list();
    const { manifest } = await createBackup(plane, repository, reporter).finally(() => postpone(retryMs));
    if (!existsSync(files.schedule)) return; // the schedule was removed during the backup
    const tookMs = clock.wallMs() - startMs;
    postpone(everyMs - (tookMs % everyMs));
    await writeStatus(plane, {
      [backupAnnotations.lastSuccess]: manifest.createdAt,
      [backupAnnotations.lastError]: null,
      [backupAnnotations.overdueAfter]: timeText(clock.wallMs() + everyMs + tookMs + retryMs),
    });
    await repository.retain(manifest.clusterId, keep);
  } catch (error) {
    if (!existsSync(files.schedule)) throw error;
    await writeStatus(plane, { [backupAnnotations.lastError]: errorMessage(error).slice(0, errorTextMax) }).catch(
      (cause: unknown) => reporter.warn(`failed to record the failure: ${errorMessage(cause)}`),
    );
    throw error;
  }
}

async function writeStatus({ client, host }: ControlPlane, annotations: Readonly<Record<string, string | null>>): Promise<void> {
  const configMaps = client.resource(resourceTypes.configMaps);
  const metadata = { name: statusName(host), namespace, annotations: { [backupAnnotations.host]: host } };
  try {
    await configMaps.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata });
  } catch (error) {
    if (!hasReason(error, 'AlreadyExists')) throw error;
  }
  await configMaps.patch(metadata.name, { metadata: { annotations } }, { namespace, type: 'merge' });
}
