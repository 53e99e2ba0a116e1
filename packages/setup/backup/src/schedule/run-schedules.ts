import { type Cancel, ConfigError, errorMessage } from '@flotilla/base';
import { isStoreError } from '@flotilla/store-client';
import type { ControlPlane } from '../access/control-plane.js';
import { type Contents, errorsOf, isPartial } from '../archive/format.js';
import { clusterIdOf, createBackup } from '../create/create-backup.js';
import { errorTextMax, scheduleLeaseMs } from '../limits.js';
import type { Repository } from '../locations/repository.js';
import { scheduledRepository } from '../locations/scheduled-repository.js';
import type { Reporter } from '../reporter.js';
import {
  type BackupOutcome,
  beginAttempt,
  finishAttempt,
  nextAttemptMs,
  renewAttempt,
  retryMs,
  type Schedule,
  type Settings,
} from '../schedule-state/schedule.js';
import { SharedSchedules } from '../schedule-state/shared-schedules.js';
import { hasBetterStandby } from './check-schedules.js';
import { shareOwnSchedule } from './own-schedule.js';
import { publish, type Status, timeText, writeStatus } from './publish.js';
import { runUnclaimed } from './unclaimed-backup.js';

interface Run {
  readonly plane: ControlPlane;
  readonly schedules: SharedSchedules;
  readonly reporter: Reporter;
  /** Collects the errors, for the supervisor's log. */
  readonly failures: string[];
  readonly schedule: Schedule;
  readonly settings: Settings;
}

/** Creates the backups that are due: of this control plane's schedule, and of those whose owners have missed theirs. */
export async function runSchedules(plane: ControlPlane, reporter: Reporter): Promise<void> {
  const schedules = new SharedSchedules(plane);
  try {
    await claimAndRun(plane, schedules, reporter);
  } catch (error) {
    if (!isStoreError(error, 'no-space')) throw error;
    reporter.warn('the store has no space to record backups, so only "flotilla backup list" shows them; see "flotilla why"');
    await runUnclaimed(plane, schedules, (settings) => backUpUnrecorded(plane, settings, reporter));
  }
}

async function backUpUnrecorded(plane: ControlPlane, settings: Settings, reporter: Reporter): Promise<BackupOutcome> {
  const repository = await scheduledRepository(settings.repository, reporter);
  const contents = await createBackup(plane, repository, reporter);
  await repository
    .retain(contents.manifest.clusterId, settings.keep, () => false)
    .catch((error: unknown) => reporter.warn(`the backup was saved, but old ones were not deleted: ${errorMessage(error)}`));
  return isPartial(contents) ? 'partial' : 'complete';
}

async function claimAndRun(plane: ControlPlane, schedules: SharedSchedules, reporter: Reporter): Promise<void> {
  const { host, client } = plane;
  await shareOwnSchedule(plane, schedules);
  const failures: string[] = [];
  for (const { owner, attempt } of await schedules.list()) {
    if (owner !== host && (await hasBetterStandby(plane, owner))) continue;
    const nowMs = client.clock.wallMs();
    const schedule = await schedules.update(owner, (current) =>
      current?.settings !== undefined && nextAttemptMs(current, host, nowMs) <= nowMs
        ? beginAttempt(current, current.settings, host, nowMs)
        : undefined,
    );
    if (schedule?.settings !== undefined)
      await backUp({ plane, schedules, reporter, failures, schedule, settings: schedule.settings }, attempt !== undefined);
  }
  await publish(plane, schedules);
  if (failures.length > 0) throw new ConfigError(failures.join('; '));
}

/** Creates a backup, deletes old ones, and records the result. */
async function backUp(run: Run, wasInterrupted: boolean): Promise<void> {
  const { plane, schedules, reporter, schedule, settings } = run;
  const { clock } = plane.client;
  const startMs = clock.wallMs();

  // The repository is not created here, so that an unmounted disk fails the backup.
  const create = async () => {
    const repository = await scheduledRepository(settings.repository, reporter);
    if (wasInterrupted) await repository.cleanUp(await clusterIdOf(plane));
    return { repository, contents: await createBackup(plane, repository, reporter) };
  };

  let created: { readonly repository: Repository; readonly contents: Contents };
  try {
    created = await create().finally(keepLease(run));
  } catch (error) {
    await end(run, 'failed');
    return recordError(run, errorMessage(error));
  }

  const { repository, contents } = created;
  const { createdAt, clusterId } = contents.manifest;
  const errors = errorsOf(contents);
  const longPauses = contents.notes.flatMap(({ isLongPause, message }) => (isLongPause ? message : []));
  const tookMs = clock.wallMs() - startMs;
  const nextMs = await end(run, errors.length === 0 ? 'complete' : 'partial');
  await record(run, {
    ...(errors.length === 0 && { lastSuccess: createdAt }),
    lastBackup: createdAt,
    lastHost: plane.host,
    partial: errors.length === 0 ? null : errors.join('\n').slice(0, errorTextMax),
    longPause: longPauses.length === 0 ? null : longPauses.join('\n').slice(0, errorTextMax),
    lastError: null,
    overdueAfter: timeText(nextMs + tookMs + retryMs(settings)),
  });

  const isCurrent = async () => (await schedules.list()).some((stored) => isSame(stored, schedule));
  if (!(await isCurrent())) return; // The new schedule may keep more backups.
  await repository
    .retain(clusterId, settings.keep, async () => clock.wallMs() < nextMs && (await isCurrent()))
    .catch((error: unknown) => recordError(run, `the backup was saved, but old ones were not deleted: ${errorMessage(error)}`));
}

function isSame(a: Schedule, b: Schedule): boolean {
  return a.owner === b.owner && a.setAtMs === b.setAtMs;
}

/**
 * Keeps the other control planes from starting the same backup. If the lease is lost, the backup continues:
 * two at once are safe.
 */
function keepLease({ plane, schedules, reporter, schedule }: Run): () => Promise<void> {
  const { host, client } = plane;
  let renewal: Promise<unknown>;
  let cancel: Cancel;
  const renew = () => {
    cancel = client.clock.after(scheduleLeaseMs / 3, renew);
    renewal = schedules
      .update(schedule.owner, (current) =>
        current?.attempt?.host === host ? renewAttempt(current, host, client.clock.wallMs()) : undefined,
      )
      .then(() => publish(plane, schedules))
      .catch((error: unknown) => reporter.warn(`failed to renew the schedule's lease: ${errorMessage(error)}`));
  };
  renew();
  return async () => {
    cancel();
    await renewal;
  };
}

/** @returns the time of the next backup */
async function end({ plane, schedules, schedule, settings }: Run, outcome: BackupOutcome): Promise<number> {
  const next = finishAttempt(schedule, settings, outcome, plane.client.clock.wallMs());
  await schedules.update(schedule.owner, (current) => {
    if (current?.attempt?.host !== plane.host) return undefined;
    return isSame(current, schedule) ? next : { ...current, attempt: undefined };
  });
  return next.nextMs;
}

function recordError(run: Run, message: string): Promise<void> {
  const { plane, schedule, failures } = run;
  const text = plane.host === schedule.owner ? message : `on ${plane.host}, which took over: ${message}`;
  failures.push(text);
  return record(run, { lastError: text.slice(0, errorTextMax) });
}

/** Never rejects, so that a webhook which blocks ConfigMaps does not stop retention. */
async function record({ plane, schedules, schedule, failures }: Run, status: Status): Promise<void> {
  try {
    await writeStatus(plane, schedule.owner, status);
    await publish(plane, schedules); // also deletes the status if the schedule was removed meanwhile
  } catch (error) {
    failures.push(`failed to record the result: ${errorMessage(error)}`);
  }
}
