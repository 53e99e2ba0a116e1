/** A member's 64-bit id, never zero. */
export type NodeId = bigint;

/** The ID that means "none": no known leader, or no vote cast. */
export const noNode: NodeId = 0n;

/** One slot of the replicated log. `index` starts at 1 and has no gaps; `term` never decreases along the log. */
export interface Entry {
  readonly index: number;
  readonly term: number;
  /** A conf change holds an encoded `ConfChange`. An empty normal entry is a new leader's no-op. */
  readonly type: 'normal' | 'conf-change';
  readonly data: Uint8Array;
}

/** State that must be persisted before any message that depends on it is sent. */
export interface HardState {
  readonly term: number;
  /** Whom this member voted for in `term`. */
  readonly vote: NodeId;
  readonly commit: number;
}

/**
 * The current membership. In a joint configuration (Raft thesis §4.3), both voter sets must agree.
 */
export interface ConfState {
  readonly voters: readonly NodeId[];
  /** The old voters during a joint change, else empty. */
  readonly votersOutgoing: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** Voters of the old set that become learners when the joint change ends. */
  readonly learnersNext: readonly NodeId[];
}

/**
 * Describes a snapshot that replaces all log entries up to `index`. The application stores and transfers the
 * snapshot's data.
 */
export interface SnapshotMeta {
  readonly index: number;
  readonly term: number;
  readonly conf: ConfState;
}

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** A read requested with `readIndex(context)` is linearizable once `index` has been applied. */
export interface ReadState {
  readonly context: number;
  readonly index: number;
}

/** The approximate size of an entry in a message or queue, for enforcing limits. */
export function entryBytes(entry: { readonly data: Uint8Array }): number {
  return entry.data.length + 24;
}

/**
 * This member no longer has entries that it acknowledged, because its disk was rolled back or
 * corrupted. It must not continue with the same ID, since a quorum may have relied on those
 * entries.
 */
export class LostEntriesError extends Error {
  override readonly name = 'LostEntriesError';

  constructor(lastIndex: number, acknowledged: number) {
    super(`the log ends at ${lastIndex}, but entries up to ${acknowledged} were acknowledged`);
  }
}
