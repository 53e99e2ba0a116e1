import type { Question } from './message.js';

export type Transport = 'udp' | 'tcp';

/** A question, and what matters of the one who asks. */
export interface Query {
  readonly question: Question;
  readonly transport: Transport;
  /** The largest datagram that the client takes, when it says so (EDNS). */
  readonly udpSize: number | undefined;
  readonly dnssecOk: boolean;
  readonly checkingDisabled: boolean;
  /** How many aliases were followed to get to this question. */
  readonly aliasDepth?: number;
}
