import type { LoadResult } from '../measuring/load-result.js';

/** Record types by number. */
export const recordTypes = { a: 1, srv: 33 } as const;

export interface Target {
  readonly address: string;
  readonly port: number;
  /** The server's processes, whose CPU time is counted. */
  readonly pids: readonly number[];
}

/** What a generator is told: closed loops, each with one question under way. */
export interface LoadSpec extends Target {
  /** Asked for in turns. */
  readonly names: readonly string[];
  readonly type: number;
  /** The response code that is right; all others are failures. */
  readonly code: number;
  readonly clients: number;
  readonly warmUpMs: number;
  readonly measureMs: number;
}

export interface DnsLoadResult extends LoadResult {
  readonly answerBytes: number;
}
