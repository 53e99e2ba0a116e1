import type { Ask } from '@flotilla/apiserver/internal/testing/ask.js';
import type { Random } from '@flotilla/base';

export interface Servers {
  readonly ours: Ask;
  readonly theirs: Ask;
}

/** What the flags say, by their names. */
type Flags = Readonly<Record<string, string | undefined>>;

export interface Run {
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

/** One sort of requests that are given to both servers. */
export interface Comparison {
  /** For the help: what is compared. */
  readonly what: string;
  /** Flags of its own, each with what it says. */
  readonly flags: Readonly<Record<string, string>>;
  readonly cases: number;
  /** Prints each sort of difference once. @returns how many there are */
  compare(run: Run): Promise<number>;
}
