import { ConfigError, parseDuration } from '@flotilla/process';
import { lookUp } from './config-lines.js';

/** What may be said of one server, by HAProxy's names and with its meanings. */
export interface ServerOptions {
  /** Its share of connections beside the others', 0 to 256; 0: no new ones. */
  readonly weight: number;
  /** Connections at a time; more wait. 0: no limit. */
  readonly maxconn: number;
  /** Connections that may wait for it; 0: no limit. */
  readonly maxqueue: number;
  /** Between two checks. */
  readonly interMs: number;
  /** The same on the way up or down; undefined: a quarter of `interMs`. */
  readonly fastinterMs: number | undefined;
  /** The same while it is down; undefined: `interMs`. */
  readonly downinterMs: number | undefined;
  /** Successes in a row that put it back in. */
  readonly rise: number;
  /** Failures in a row that take it out. */
  readonly fall: number;
  /** How long its share grows after it came back. */
  readonly slowstartMs: number;
  /** Only used when no other is up. */
  readonly backup: boolean;
}

export const serverDefaults: ServerOptions = {
  ...{ weight: 1, maxconn: 0, maxqueue: 0, interMs: 2_000, fastinterMs: undefined, downinterMs: undefined },
  ...{ rise: 2, fall: 3, slowstartMs: 0, backup: false },
};

type Member = keyof ServerOptions;

const counts: Readonly<Record<string, readonly [member: Member, min: number, max: number]>> = {
  weight: ['weight', 0, 256],
  maxconn: ['maxconn', 0, Number.MAX_SAFE_INTEGER],
  maxqueue: ['maxqueue', 0, Number.MAX_SAFE_INTEGER],
  rise: ['rise', 1, Number.MAX_SAFE_INTEGER],
  fall: ['fall', 1, Number.MAX_SAFE_INTEGER],
};
const times: Readonly<Record<string, readonly [member: Member, minMs: number]>> = {
  inter: ['interMs', 1],
  fastinter: ['fastinterMs', 1],
  downinter: ['downinterMs', 1],
  slowstart: ['slowstartMs', 0],
};

/**
 * Reads `weight 2 inter 1s backup`.
 * @param where names the flag or line in errors
 * @param base what holds where nothing is said
 * @throws ConfigError
 */
export function parseServerOptions(where: string, words: readonly string[], base: ServerOptions): ServerOptions {
  const changes: Partial<Record<Member, number | boolean>> = {};
  for (let i = 0; i < words.length; i++) {
    const word = words[i] ?? '';
    if (word === 'check') continue; // all are
    if (word === 'backup') {
      changes.backup = true;
      continue;
    }
    const value = words[++i] ?? '';
    const [count, time] = [lookUp(counts, word), lookUp(times, word)];
    if (count !== undefined) changes[count[0]] = readCount(where, word, value, count[1], count[2]);
    else if (time !== undefined) changes[time[0]] = readTime(where, word, value, time[1]);
    else {
      const known = ['backup', 'check', ...Object.keys(counts), ...Object.keys(times)].join(', ');
      throw new ConfigError(`${where}: unknown option "${word}", want ${known}`);
    }
  }
  return { ...base, ...changes } as ServerOptions; // each member has its own kind of value above
}

function readCount(where: string, name: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < min || value > max)
    throw new ConfigError(
      `${where}: ${name}: want an integer${max < 1_000 ? ` from ${min} to ${max}` : ` of at least ${min}`}, not "${text}"`,
    );
  return value;
}

/** HAProxy's times are milliseconds where no unit is given. */
export function readTime(where: string, name: string, text: string, minMs: number): number {
  try {
    const days = /^(\d+)d$/.exec(text)?.[1];
    const ms = /^\d+$/.test(text) ? Number(text) : parseDuration(days === undefined ? text : `${Number(days) * 24}h`);
    if (ms >= minMs && ms < 2 ** 31) return ms; // the limit of HAProxy's timers and of Node.js's
  } catch {
    // told below
  }
  throw new ConfigError(`${where}: ${name}: want a time such as 2s or 500ms, not "${text}"`);
}
