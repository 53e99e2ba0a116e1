/** Each write formats the current second several times. */
let latest = { seconds: Number.NaN, text: '' };

/** metav1.Time: RFC 3339 in UTC, to the second. `wallMs`: milliseconds since the epoch. */
export function timeText(wallMs: number): string {
  const seconds = Math.floor(wallMs / 1000);
  if (seconds !== latest.seconds)
    latest = { seconds, text: `${new Date(seconds * 1000).toISOString().slice(0, -'.000Z'.length)}Z` };
  return latest.text;
}

/** metav1.MicroTime: RFC 3339 in UTC, always with six digits of fraction. */
export function microTimeText(wallMs: number): string {
  return `${new Date(wallMs).toISOString().slice(0, -1)}000Z`;
}

/** The maximum of Go's time.Duration, about 292 years. */
const durationSecondsMax = 9_223_372_036;

/**
 * Converts a field such as `terminationGracePeriodSeconds` to milliseconds, capped at Go's maximum
 * duration.
 */
export function durationMs(seconds: number | bigint): number {
  return Math.min(Number(seconds), durationSecondsMax) * 1_000;
}

const rfc3339 = /^(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)(?:[.,](\d+))?(Z|[+-]\d\d:\d\d)$/;

/**
 * @returns milliseconds since the epoch, or undefined if the text is not RFC 3339 or names a
 *   nonexistent date or time
 */
export function parseTime(text: string): number | undefined {
  const match = rfc3339.exec(text);
  if (match === null) return undefined;
  const [, year, month, day, hour, minute, second, fraction = '', zone] = match;
  if (Number(hour) > 23 || Number(second) > 59) return undefined;
  const wallMs = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}.${fraction.slice(0, 3).padEnd(3, '0')}${zone}`);
  // Check the day against the length of the month, because Date.parse accepts February 30 as a date in March.
  const daysOfMonth = new Date(Date.UTC(Number(year), Number(month), 0)).getUTCDate();
  return Number.isNaN(wallMs) || Number(day) > daysOfMonth ? undefined : wallMs;
}
