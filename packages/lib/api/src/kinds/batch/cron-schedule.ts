import { parseGoDuration } from '../../values/go-duration.js';

/** One of the five cron fields: its range, and the names of its values, if any. */
interface Field {
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const days = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const fields: readonly Field[] = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: months },
  { min: 0, max: 6, names: days },
];
const descriptors: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};
const every = '@every ';

/** The allowed values of each cron field. A wall-clock time must match every field. */
export interface CronFields {
  readonly minutes: ReadonlySet<number>;
  readonly hours: ReadonlySet<number>;
  readonly days: ReadonlySet<number>;
  readonly months: ReadonlySet<number>;
  /** 0 is Sunday. */
  readonly weekdays: ReadonlySet<number>;
  /**
   * True if a date must match both the day-of-month and the day-of-week field. False if neither field is `*`,
   * in which case matching one is enough.
   */
  readonly bothDays: boolean;
}

export type CronSchedule = CronFields | { readonly everyMs: number };

/** Parses a cron schedule, which `scheduleProblem` must already have accepted. */
export function parseCronSchedule(schedule: string): CronSchedule {
  if (schedule.startsWith(every)) {
    return { everyMs: Math.max(1_000, Math.floor(parseGoDuration(schedule.slice(every.length)) / 1_000) * 1_000) };
  }
  const found = (descriptors[schedule] ?? schedule).trim().split(/\s+/);
  const ranges = fields.map((field, index) => rangesOf(found[index] ?? '').map((range) => readRange(range, field)));
  const [minutes, hours, days, months, weekdays] = ranges.map(
    (read) =>
      new Set(
        read.flatMap((range) => {
          if (typeof range === 'string') return [];
          const { from, to, step } = range;
          return Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, index) => from + index * step);
        }),
      ),
  );
  const isAny = (index: number) => ranges[index]?.some((range) => typeof range === 'object' && range.any) === true;
  const none = new Set<number>();
  return {
    minutes: minutes ?? none,
    hours: hours ?? none,
    days: days ?? none,
    months: months ?? none,
    weekdays: weekdays ?? none,
    bothDays: isAny(2) || isAny(4),
  };
}

/**
 * Returns the error message for an invalid schedule, or undefined. The messages match those of
 * robfig/cron, the parser that Kubernetes uses.
 * @param schedule a schedule without a time zone prefix
 */
export function scheduleProblem(schedule: string): string | undefined {
  if (schedule === '') return 'empty spec string';
  if (schedule.startsWith('@')) return descriptorProblem(schedule);
  const found = schedule.trim().split(/\s+/);
  if (found.length !== fields.length)
    return `expected exactly ${fields.length} fields, found ${found.length}: [${found.join(' ')}]`;
  for (const [index, field] of fields.entries()) {
    const read = rangesOf(found[index] ?? '').map((range) => readRange(range, field));
    const problem = read.find((range) => typeof range === 'string');
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function descriptorProblem(schedule: string): string | undefined {
  if (Object.hasOwn(descriptors, schedule)) return undefined;
  if (!schedule.startsWith(every)) return `unrecognized descriptor: ${schedule}`;
  try {
    parseGoDuration(schedule.slice(every.length));
    return undefined;
  } catch (error) {
    if (error instanceof RangeError) return `failed to parse duration ${schedule}: ${error.message}`;
    throw error;
  }
}

function rangesOf(text: string): readonly string[] {
  return text.split(',').filter((range) => range !== '');
}

interface Range {
  readonly from: number;
  readonly to: number;
  readonly step: number;
  /** Whether the range is a wildcard with no step above 1. */
  readonly any: boolean;
}

/**
 * Parses `*`, `5` or `1-5`, each with an optional `/step`.
 * @returns the range, or an error message
 */
function readRange(range: string, { min, max, names = [] }: Field): Range | string {
  const [span = '', step, ...slashes] = range.split('/');
  const [low = '', high, ...hyphens] = span.split('-');
  let from = min;
  let to = max;
  if (low !== '*' && low !== '?') {
    const numbers = (high === undefined || hyphens.length > 0 ? [low] : [low, high]).map((text) => parseNumber(text, min, names));
    const problem = numbers.find((number) => typeof number === 'string');
    if (typeof problem === 'string') return problem;
    if (hyphens.length > 0) return `too many hyphens: ${range}`;
    from = Number(numbers[0]);
    to = high === undefined && step !== undefined ? max : Number(numbers.at(-1));
  }
  if (slashes.length > 0) return `too many slashes: ${range}`;
  const width = step === undefined ? 1 : parseNumber(step, min, []);
  if (typeof width === 'string') return width;
  if (from < min) return `beginning of range (${from}) below minimum (${min}): ${range}`;
  if (to > max) return `end of range (${to}) above maximum (${max}): ${range}`;
  if (from > to) return `beginning of range (${from}) beyond end of range (${to}): ${range}`;
  if (width === 0) return `step of range should be a positive number: ${range}`;
  return { from, to, step: width, any: (low === '*' || low === '?') && width === 1 };
}

function parseNumber(text: string, min: number, names: readonly string[]): number | string {
  const named = names.indexOf(text.toLowerCase());
  if (named >= 0) return named + min;
  if (!/^[+-]?\d+$/.test(text))
    return `failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`;
  return Number(text) < 0 ? `negative number (${Number(text)}) not allowed: ${text}` : Number(text);
}
