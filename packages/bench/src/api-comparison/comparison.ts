import type { Ask } from '@flotilla/apiserver/internal/testing/ask.js';
import type { Random } from '@flotilla/base';
import type { Option } from 'commander';

export interface Servers {
  readonly ours: Ask;
  readonly theirs: Ask;
}

export interface Run<Flags> {
  readonly servers: Servers;
  readonly flags: Flags;
  /** The same seed makes the same requests. */
  readonly random: Random;
  /** Different at each run, so that the other server may be used again. */
  readonly name: string;
  /** How many objects, definitions or expressions are made. */
  readonly cases: number;
  print(line: string): void;
}

/** One kind of request that is sent to both servers. */
export interface Comparison<Flags> {
  /** For the help: what is compared. */
  readonly what: string;
  readonly options: readonly Option[];
  readonly cases: number;
  /** Prints each sort of difference once. @returns how many there are */
  compare(run: Run<Flags>): Promise<number>;
}
