import type { AbortSignalLike, Cancel } from '@flotilla/base';

/**
 * The interface of a member for its API front ends (native, gRPC, JSON gateway): propose a command,
 * make a read linearizable, and read the applied state. Implemented in `node/`.
 *
 * `S` is the replicated state machine: `MvccStore` in production, a simpler one in tests.
 */
export interface Member<S extends StateMachine<unknown>> {
  /** The 64-bit member ID. It is never zero, and does not change across restarts. */
  readonly id: bigint;
  readonly clusterId: bigint;
  readonly name: string;

  /**
   * Replicates `command`. Callable on any member: a follower forwards to the leader.
   * @returns the state machine's result from applying the command **on this member**
   * @throws StoreError `unavailable` if there is no leader or too many proposals are pending (not
   *   executed, safe to retry); `unknown-outcome` if the command was submitted but its outcome is
   *   unknown (timeout, leader lost); `too-large` above `--max-request-bytes`; the signal's reason
   *   on abort (the command may still be applied)
   */
  propose(command: Uint8Array, signal?: AbortSignalLike): Promise<ReturnType<S['apply']>>;

  /**
   * Resolves when `store` contains every command that was acknowledged anywhere before this call: a read of
   * `store` right after it is linearizable (Raft thesis §6.4; concurrent calls share one round of heartbeats).
   * @throws StoreError `unavailable` when no quorum confirms the leader in time
   */
  linearizable(signal?: AbortSignalLike): Promise<void>;

  /** This member's applied state, which may lag behind the leader's. Its reads are synchronous. */
  readonly store: S;

  status(): MemberStatus;
  members(): readonly ClusterMember[];

  /**
   * Calls `listener` now, and whenever this member gains or loses leadership. Used for leader-only
   * work, such as expiring leases (by proposing the revocation).
   */
  onLeadership(listener: (leadership: Leadership) => void): Cancel;

  /** A monotonic time that advances only while this member is in contact with a quorum. */
  quorumTimeMs(): number;

  /** Releases the space of deleted data to the file system. Reads and writes continue meanwhile. */
  defragment(): Promise<void>;
  /** Adds a learner or voter by the URLs of its peer listener. Resolves when applied here. */
  addMember(peerUrls: readonly string[], options: { readonly isLearner: boolean }): Promise<ClusterMember>;
  removeMember(id: bigint): Promise<void>;
  /** Updates a member's peer URLs. */
  updateMember(id: bigint, peerUrls: readonly string[]): Promise<void>;
  /** Makes a learner a voter. */
  promoteMember(id: bigint): Promise<void>;
  /**
   * Transfers leadership from this member, which must be the leader. Resolves when the target
   * leads.
   */
  moveLeader(target: bigint): Promise<void>;
}

export interface Leadership {
  readonly leading: boolean;
  readonly term: number;
}

export interface MemberStatus {
  /** The leader's member ID, or 0n if no leader is known. */
  readonly leader: bigint;
  readonly isLearner: boolean;
  readonly raftTerm: number;
  /** Last index known to be committed. */
  readonly raftIndex: number;
  readonly raftAppliedIndex: number;
  /** Total size of the database on disk. */
  readonly dbSizeBytes: number;
}

export interface ClusterMember {
  readonly id: bigint;
  /** Empty until the member has started for the first time. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/**
 * The deterministic state machine that Raft replicates. All of its durable state is in its
 * `Backend`. The node flushes the backend's writes together with the applied index in one synced
 * batch, so that no command is lost or applied twice across a crash. A snapshot for a lagging
 * member is a copy of the backend's contents.
 */
export interface StateMachine<Result> {
  /**
   * Applies one committed command. Called in log order, once per index. Must be synchronous and
   * deterministic: no clock, no randomness, the same result on every member. Must return an error
   * result for bad input instead of throwing.
   */
  apply(index: number, command: Uint8Array): Result;
  /**
   * Discards all in-memory state and reloads it, after a snapshot replaced the backend's contents.
   */
  reload(): Promise<void>;
}

/** A batch of backend entries in key order. */
export type BackendPage = readonly (readonly [key: Uint8Array, value: Uint8Array])[];

/**
 * An ordered map of bytes to bytes, sorted bytewise. Writes are visible to `get` at once and become durable later,
 * atomically with the applied index.
 */
export interface Backend {
  get(key: Uint8Array): Uint8Array | undefined;
  /** Iterates in key order over the entries with `from` ≤ key < `to`. Writes made after the call are not visible. */
  pages(from: Uint8Array, to: Uint8Array): AsyncIterable<BackendPage>;
  /**
   * Writes atomically. The backend takes ownership of the arrays: do not modify them afterwards.
   */
  write(changes: readonly BackendChange[]): void;
}

/** A write to one backend key. An undefined `value` deletes the key. */
export interface BackendChange {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}
