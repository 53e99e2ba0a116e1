import { goQuoted } from '@flotilla/api';
import { parseDurationNanos } from '@flotilla/base';
import { CelDuration, CelError, CelTimestamp } from './values.js';

const second = 1_000_000_000n;

/** The range of timestamps (years 1 to 9999) and of a Go duration. */
export const earliest = -62_135_596_800n * second;
const latest = 253_402_300_800n * second - 1n;
const durationMax = 2n ** 63n - 1n;

/**
 * Parses an RFC 3339 timestamp.
 * @throws CelError
 */
export function parseTimestamp(text: string): CelTimestamp {
  const match = /^(\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2})(?:[.,](\d{1,9})\d*)?(Z|[+-]\d{2}:\d{2})$/.exec(text);
  const ms = match === null ? Number.NaN : Date.parse(`${match[1]}${match[3]}`);
  if (match === null || Number.isNaN(ms) || !isCalendarDay(text)) {
    throw new CelError("type conversion error from 'string' to 'google.protobuf.Timestamp'");
  }
  return checkedTimestamp(BigInt(ms) * 1_000_000n + BigInt((match[2] ?? '').padEnd(9, '0')));
}

function isCalendarDay(text: string): boolean {
  const date = new Date(`${text.slice(0, 10)}T00:00:00Z`);
  return !Number.isNaN(date.getTime()) && date.toISOString().startsWith(text.slice(0, 10));
}

/** @throws CelError if the timestamp is outside the years 1 to 9999 */
export function checkedTimestamp(nanos: bigint): CelTimestamp {
  if (nanos < earliest || nanos > latest) throw new CelError('timestamp overflow');
  return new CelTimestamp(nanos);
}

/** @throws CelError if the duration overflows int64 nanoseconds (about 292 years) */
export function checkedDuration(nanos: bigint): CelDuration {
  if (nanos > durationMax || nanos < -durationMax - 1n) throw new CelError('duration overflow');
  return new CelDuration(nanos);
}

/**
 * Parses Go's duration syntax: `1h30m`, `-1.5s`.
 * @throws CelError
 */
export function parseDuration(text: string): CelDuration {
  let nanos: bigint;
  try {
    nanos = parseDurationNanos(text);
  } catch {
    throw new CelError("type conversion error from 'string' to 'google.protobuf.Duration'");
  }
  return checkedDuration(nanos);
}

/** Formats a duration in seconds, as `string(duration)` does: `90s`, `1.5s`. */
export function durationText({ nanos }: CelDuration): string {
  return `${decimal(nanos)}s`;
}

export function timestampText({ nanos }: CelTimestamp): string {
  const seconds = floorDivide(nanos, second);
  const fraction = nanos - seconds * second;
  const base = new Date(Number(seconds) * 1_000).toISOString().slice(0, 19);
  return `${base}${fraction === 0n ? '' : `.${String(fraction).padStart(9, '0').replace(/0+$/, '')}`}Z`;
}

function decimal(nanos: bigint): string {
  const magnitude = nanos < 0n ? -nanos : nanos;
  const fraction = String(magnitude % second)
    .padStart(9, '0')
    .replace(/0+$/, '');
  return `${nanos < 0n ? '-' : ''}${magnitude / second}${fraction === '' ? '' : `.${fraction}`}`;
}

export function floorDivide(a: bigint, b: bigint): bigint {
  const quotient = a / b;
  return a % b !== 0n && a < 0n !== b < 0n ? quotient - 1n : quotient;
}

/**
 * Returns a Date whose UTC fields are the local time in `zone`.
 * @throws CelError for an unknown time zone
 */
export function inZone({ nanos }: CelTimestamp, zone: string): Date {
  const ms = Number(floorDivide(nanos, 1_000_000n));
  if (zone === '' || zone === 'UTC') return new Date(ms);
  const colon = zone.indexOf(':');
  if (colon < 0) return new Date(ms + offsetMs(ms, zone));
  // The cast is safe: `map` preserves the array's length.
  const [hours, minutes] = [zone.slice(0, colon), zone.slice(colon + 1)].map(parseInteger) as [number, number];
  return new Date(ms + (hours * 60 + (zone.startsWith('-') ? -minutes : minutes)) * 60_000);
}

function parseInteger(text: string): number {
  if (!/^[+-]?\d+$/.test(text)) throw new CelError(`strconv.Atoi: parsing ${goQuoted(text)}: invalid syntax`);
  return Number(text);
}

function offsetMs(ms: number, zone: string): number {
  try {
    const parts = new Intl.DateTimeFormat('en-US', { ...fields, timeZone: zone }).formatToParts(new Date(ms));
    const part = (type: string) => Number(parts.find((candidate) => candidate.type === type)?.value);
    const local = Date.UTC(part('year'), part('month') - 1, part('day'), part('hour'), part('minute'), part('second'));
    return local - Math.floor(ms / 1_000) * 1_000;
  } catch {
    throw new CelError(/^[/\\]|\.\./.test(zone) ? 'time: invalid location name' : `unknown time zone ${zone}`);
  }
}

const fields = {
  year: 'numeric',
  month: 'numeric',
  day: 'numeric',
  hour: 'numeric',
  minute: 'numeric',
  second: 'numeric',
  hourCycle: 'h23',
} as const;
