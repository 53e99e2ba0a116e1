import type { CronFields, CronSchedule } from '@flotilla/api';

const minuteMs = 60_000;
/**
 * UTC offsets and their changes are multiples of 15 minutes, so the offset is constant within a
 * quarter of an hour.
 */
const quarterMs = 15 * minuteMs;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;
/** How far ahead to search for a schedule time: five years, as in Kubernetes. */
const horizonMs = 5 * 366 * dayMs;

/** Returns a time zone's UTC offset at the given time, in milliseconds. */
export type ZoneOffset = (ms: number) => number;

/**
 * @param timeZone such as `Europe/Vienna`; undefined means this process's time zone
 * @throws RangeError for an unknown time zone
 */
export function zoneOffset(timeZone: string | undefined): ZoneOffset {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  return (ms) => {
    const text = format.formatToParts(ms).find(({ type }) => type === 'timeZoneName')?.value ?? '';
    const [, sign, hours = 0, minutes = 0] = /^GMT(?:([+-])(\d+):(\d+))?/.exec(text) ?? [];
    return (sign === '-' ? -1 : 1) * (Number(hours) * hourMs + Number(minutes) * minuteMs);
  };
}

/**
 * The first time after `afterMs` that matches the schedule in the time zone. Local times that
 * daylight saving time skips never match; those that it repeats match twice.
 * @returns undefined if no time matches
 */
export function nextTime(schedule: CronSchedule, offsetAt: ZoneOffset, afterMs: number): number | undefined {
  if ('everyMs' in schedule) return Math.floor(afterMs / 1_000) * 1_000 + schedule.everyMs;
  // A field such as "," is valid and empty. Searching five years for it would block the event loop.
  if (schedule.minutes.size === 0 || schedule.hours.size === 0) return undefined;
  const endMs = afterMs + horizonMs;
  let at = Math.floor(afterMs / quarterMs) * quarterMs;
  while (at < endMs) {
    const offset = offsetAt(at);
    const local = new Date(at + offset); // shifted so that the getUTC* methods return local time
    if (!schedule.months.has(local.getUTCMonth() + 1)) {
      at = skipTowards(at, Date.UTC(local.getUTCFullYear(), local.getUTCMonth() + 1) - offset);
    } else if (!fitsDay(schedule, local)) {
      at = skipTowards(at, at + dayMs - (local.getTime() % dayMs));
    } else {
      const minute = schedule.hours.has(local.getUTCHours()) ? minuteOf(schedule, local, at, afterMs) : undefined;
      if (minute !== undefined) return minute;
      at += quarterMs;
    }
  }
  return undefined;
}

/**
 * The latest schedule time at or before `nowMs`.
 * @param firstMs a schedule time at or before `nowMs`
 */
export function latestTime(schedule: CronSchedule, offsetAt: ZoneOffset, firstMs: number, nowMs: number): number {
  if ('everyMs' in schedule) return nowMs - ((nowMs - firstMs) % schedule.everyMs);
  // Search backwards in doubling steps, because there may be years of missed minutes.
  for (let backMs = minuteMs; ; backMs *= 2) {
    const fromMs = Math.max(firstMs, nowMs - backMs);
    let latestMs: number | undefined;
    for (let ms = nextTime(schedule, offsetAt, fromMs); ms !== undefined && ms <= nowMs; ms = nextTime(schedule, offsetAt, ms)) {
      latestMs = ms;
    }
    if (latestMs !== undefined || fromMs === firstMs) return latestMs ?? firstMs;
  }
}

/** Skips ahead to two hours before `goal`. The margin allows for a daylight saving change. */
function skipTowards(at: number, goal: number): number {
  return Math.max(at + quarterMs, goal - 2 * hourMs);
}

function fitsDay({ days, weekdays, bothDays }: CronFields, local: Date): boolean {
  const day = days.has(local.getUTCDate());
  const weekday = weekdays.has(local.getUTCDay());
  return bothDays ? day && weekday : day || weekday;
}

function minuteOf({ minutes }: CronFields, local: Date, quarter: number, afterMs: number): number | undefined {
  for (let passed = 0; passed < 15; passed++) {
    const ms = quarter + passed * minuteMs;
    if (ms > afterMs && minutes.has(local.getUTCMinutes() + passed)) return ms;
  }
  return undefined;
}
