import { type CronJob, type CronSchedule, durationMs, type Persisted, parseCronSchedule, scheduleProblem } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { latestTime, nextTime, type ZoneOffset, zoneOffset } from './next-time.js';

/** When a CronJob runs. */
export interface Timetable {
  readonly schedule: CronSchedule;
  readonly offsetAt: ZoneOffset;
}

/** More starts than these were likely never meant to be made up for. */
const manyMissed = 100;

/** What is wrong with a CronJob, as its event tells it. */
export interface TimetableProblem {
  readonly reason: 'UnknownTimeZone' | 'UnparseableSchedule' | 'InvalidSchedule';
  readonly message: string;
}

/** Old schedules may name their zone themselves: `TZ=Europe/Vienna 0 5 * * *`. */
export function timetableOf({ spec }: CronJob): Timetable | TimetableProblem {
  const [, zone = spec.timeZone, schedule = ''] = /^(?:(?:CRON_)?TZ=(\S+)\s+)?(.*)$/s.exec(spec.schedule) ?? [];
  const problem = scheduleProblem(schedule);
  try {
    const offsetAt = zoneOffset(zone);
    if (problem === undefined) return { schedule: parseCronSchedule(schedule), offsetAt };
    return { reason: 'UnparseableSchedule', message: `unparseable schedule: ${JSON.stringify(spec.schedule)} : ${problem}` };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { reason: 'UnknownTimeZone', message: `invalid timeZone: ${JSON.stringify(zone)}: ${errorMessage(error)}` };
  }
}

export interface Due {
  /** The latest time at which the job should have run and has not; undefined: none. */
  readonly atMs?: number;
  /** Whether so many starts were missed that something is wrong with the deadline or a clock. */
  readonly tooMany: boolean;
  /** When it runs next. */
  readonly nextMs: number;
}

/**
 * What has become due since the last run, or since the CronJob was made. Of several missed starts only the latest is made up for.
 * @returns a problem when the schedule never comes
 */
export function findDue(cronJob: Persisted<CronJob>, { schedule, offsetAt }: Timetable, nowMs: number): Due | TimetableProblem {
  const { startingDeadlineSeconds = Infinity } = cronJob.spec;
  const lastMs = Date.parse(cronJob.status?.lastScheduleTime ?? cronJob.metadata.creationTimestamp);
  const firstMs = nextTime(schedule, offsetAt, Math.max(lastMs, nowMs - durationMs(startingDeadlineSeconds)));
  if (firstMs !== undefined && firstMs > nowMs) return { tooMany: false, nextMs: firstMs };
  const atMs = firstMs === undefined ? undefined : latestTime(schedule, offsetAt, firstMs, nowMs);
  const nextMs = atMs === undefined ? undefined : nextTime(schedule, offsetAt, atMs);
  if (firstMs === undefined || atMs === undefined || nextMs === undefined) {
    const why = 'time difference between two schedules is less than 1 second';
    return { reason: 'InvalidSchedule', message: `invalid schedule: ${cronJob.spec.schedule} : ${why}` };
  }
  const secondMs = nextTime(schedule, offsetAt, firstMs) ?? Infinity;
  return { atMs, tooMany: (nowMs - firstMs) / (secondMs - firstMs) >= manyMissed, nextMs };
}

/**
 * The next start after an edit of the schedule or the time zone. The edit itself must not start a Job for a time that only the new
 * schedule has missed.
 * @returns undefined if neither changed, or if the new schedule is invalid or has missed nothing
 */
export function nextAfterEdit(before: CronJob, after: Persisted<CronJob>, nowMs: number): number | undefined {
  if (before.spec.schedule === after.spec.schedule && before.spec.timeZone === after.spec.timeZone) return undefined;
  const timetable = timetableOf(after);
  const due = 'reason' in timetable ? timetable : findDue(after, timetable, nowMs);
  return 'reason' in due || due.atMs === undefined ? undefined : due.nextMs;
}
