import { Inflights } from './inflights.js';

/**
 * The leader's replication state for a follower.
 *
 * - `probe`: the match index is unknown. One append is sent at a time, and the next only after an
 *   append or heartbeat response.
 * - `replicate`: the follower is in sync, and appends are pipelined up to the in-flight limit.
 * - `snapshot`: a snapshot is being sent, and appends are paused until it succeeds or fails.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot';

export interface FlowLimits {
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
}

/** What a leader knows about one follower's log. Invariant: match < next. */
export class Progress {
  /** The highest index known to be durable on the follower. */
  match = 0;
  /** First index to send next. */
  next: number;
  state: ProgressState = 'probe';
  /** The commit index last sent to the follower. */
  sentCommit = 0;
  /** True while an append sent in the `probe` state is awaiting its response. */
  probeSent = false;
  /** The log index of the snapshot that is being sent to the follower. Used only in the `snapshot` state. */
  pendingSnapshot = 0;
  /** Whether the follower has responded since the last quorum check. */
  recentActive = false;
  readonly inflights: Inflights;

  constructor(next: number, limits: FlowLimits) {
    this.next = next;
    this.inflights = new Inflights(limits.inflightMessagesMax, limits.inflightBytesMax);
  }

  /** Whether sending entries is paused. */
  get paused(): boolean {
    if (this.state === 'probe') return this.probeSent;
    return this.state === 'snapshot' || this.inflights.full;
  }

  becomeProbe(): void {
    // After a successful snapshot, probe from its index even if the acknowledgement is still in
    // flight.
    const arrived = this.state === 'snapshot' ? this.pendingSnapshot : 0;
    this.#enter('probe');
    this.next = Math.max(this.match, arrived) + 1;
  }

  becomeReplicate(): void {
    this.#enter('replicate');
    this.next = this.match + 1;
  }

  becomeSnapshot(index: number): void {
    this.#enter('snapshot');
    this.pendingSnapshot = index;
    this.next = index + 1;
  }

  sentEntries(lastIndex: number, bytes: number): void {
    if (this.state === 'replicate') {
      this.next = lastIndex + 1;
      this.inflights.add(lastIndex, bytes);
    } else {
      this.probeSent = true;
    }
  }

  /** @returns whether the acknowledgement advanced `match` */
  acknowledged(index: number): boolean {
    const news = index > this.match;
    if (news) {
      this.match = index;
      this.probeSent = false;
    }
    this.next = Math.max(this.next, index + 1);
    return news;
  }

  /**
   * Handles the rejection of an append whose previous index was `rejected`. The logs may match at
   * `hint`.
   * @returns false if the rejection is stale and was ignored
   */
  rejected(rejected: number, hint: number): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
      return true;
    }
    if (this.next - 1 !== rejected) return false;
    this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
    this.probeSent = false;
    return true;
  }

  /** Discards the follower's earlier acknowledgements, because its disk lost entries. */
  forget(rejected: number): void {
    this.match = 0;
    if (this.state === 'snapshot') return;
    this.#enter('probe');
    this.next = rejected + 1;
  }

  #enter(state: ProgressState): void {
    this.state = state;
    this.probeSent = false;
    this.pendingSnapshot = 0;
    this.inflights.reset();
  }
}
