import { assert, type Random, randomInt } from '@flotilla/base';
import { RaftLog } from './log.js';
import type { Message } from './message.js';
import { ReadOnly } from './read-only.js';
import { Tracker } from './tracker.js';
import { type ConfState, type Entry, type HardState, type NodeId, noNode, type ReadState, type Role } from './types.js';

export interface RaftOptions {
  readonly id: NodeId;
  /**
   * Ticks without a leader before a member campaigns. The actual timeout is randomized in
   * [electionTicks, 2 × electionTicks).
   */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly random: Random;
  readonly limits: RaftLimits;
  /** The persisted state. For a new member it is all zeros, plus the initial membership. */
  readonly restored: RestoredState;
}

export interface RaftLimits {
  /** Maximum size of the entries in one append. A single larger entry is sent on its own. */
  readonly appendBytesMax: number;
  /** Maximum size of one proposal. Larger ones are rejected. */
  readonly entryBytesMax: number;
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
  /** Maximum total size of uncommitted entries. Beyond it, the leader rejects proposals. */
  readonly uncommittedBytesMax: number;
  /** Maximum size of the committed entries in one Ready. */
  readonly committedBytesMax: number;
}

export interface RestoredState {
  readonly hardState: HardState;
  /**
   * The last compacted entry, after which the log starts. Index and term are 0 if there is none.
   */
  readonly logStart: { readonly index: number; readonly term: number };
  readonly entries: readonly Entry[];
  /**
   * The last index applied to the persisted state machine. `conf` is the membership at that index.
   */
  readonly applied: number;
  readonly conf: ConfState;
  /** Set if the disk lost log entries: the position that the log must reach before this member may vote again. */
  readonly fence?: Fence;
}

/**
 * Marks a member that lost entries to disk corruption and may have acknowledged entries up to this
 * position. It neither votes nor campaigns until its log is at least that up to date again.
 * Otherwise it could help elect a leader that lacks an entry whose commit relied on its
 * acknowledgement. The leader resends the lost entries ("Protocol-Aware Recovery for
 * Consensus-Based Storage", FAST 2018).
 */
export interface Fence {
  readonly term: number;
  /** The last log index that this member may have acknowledged, or Infinity if that is unknown. */
  readonly index: number;
}

/** All mutable state of one member. The other modules are functions that operate on it. */
export class Core {
  readonly id: NodeId;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly limits: RaftLimits;
  readonly #random: Random;

  fence: Fence | undefined;
  term: number;
  /** The last term that was persisted. */
  durableTerm: number;
  vote: NodeId;
  leader: NodeId = noNode;
  role: Role = 'follower';
  readonly log: RaftLog;
  readonly tracker: Tracker;

  electionElapsed = 0;
  heartbeatElapsed = 0;
  /** The randomized number of ticks after which this member campaigns. Redrawn in every term. */
  electionTimeout = 0;

  transferee: NodeId = noNode;
  /** The leader accepts no other membership change until this index is applied. */
  pendingConfIndex = 0;
  uncommittedBytes = 0;

  /**
   * True if followers may lack entries or the latest commit index. The next `ready()` call builds the
   * messages for them in one batch.
   */
  appendsDue = false;

  readonly reads = new ReadOnly();
  readonly readStates: ReadState[] = [];

  /** Messages that may be sent immediately, even during a disk write (Raft thesis §10.2.1). */
  readonly outbox: Message[] = [];
  /**
   * Messages that are held until the next disk write is durable. Those addressed to this member are then
   * passed to `step` instead of being sent.
   */
  readonly outboxAfterPersist: Message[] = [];

  constructor(options: RaftOptions) {
    const { restored } = options;
    assert(options.id !== noNode, 'a member has an id');
    assert(options.electionTicks > options.heartbeatTicks, 'an election must outlast a heartbeat');
    this.id = options.id;
    this.electionTicks = options.electionTicks;
    this.heartbeatTicks = options.heartbeatTicks;
    this.limits = options.limits;
    this.#random = options.random;
    this.term = restored.hardState.term;
    this.durableTerm = this.term;
    this.vote = restored.hardState.vote;
    this.log = new RaftLog(restored.logStart, restored.entries, restored.applied, restored.hardState.commit);
    this.fence = restored.fence;
    this.liftFence();
    this.tracker = new Tracker(restored.conf, this.log.lastIndex + 1, options.limits);
    this.drawElectionTimeout();
  }

  drawElectionTimeout(): void {
    this.electionTimeout = randomInt(this.#random, this.electionTicks, 2 * this.electionTicks);
  }

  /**
   * Whether this member may campaign: it is a voter, is not installing a snapshot and is not recovering
   * entries that its disk lost.
   */
  get promotable(): boolean {
    return this.tracker.isVoter(this.id) && this.log.pendingSnapshot === undefined && this.fence === undefined;
  }

  /**
   * Lets this member vote and campaign again if its log has regained the position that it lost to disk
   * corruption. Called after the log grows.
   */
  liftFence(): void {
    if (this.fence !== undefined && this.log.isAsUpToDateAs(this.fence)) this.fence = undefined;
  }

  /**
   * Whether the leader was heard from within the election timeout. If so, vote requests are ignored
   * as disruptive (Raft thesis §4.2.3).
   */
  get inLease(): boolean {
    return this.leader !== noNode && this.electionElapsed < this.electionTicks;
  }

  /**
   * A leader may serve reads and advance the commit index only with an entry of its own term
   * committed.
   */
  get committedInTerm(): boolean {
    return this.log.matches(this.log.committed, this.term);
  }

  send(message: Message): void {
    assert(message.to !== noNode && message.to !== this.id, 'messages go to other members');
    this.outbox.push(message);
  }

  /**
   * Queues a message to be sent once the current state is on disk. Votes, acknowledgements and vote requests
   * need this, because they must still hold after a crash.
   */
  sendAfterPersist(message: Message): void {
    assert(message.to !== noNode, 'messages go to members');
    this.outboxAfterPersist.push(message);
  }

  others(): NodeId[] {
    return [...this.tracker.progress.keys()].filter((id) => id !== this.id);
  }
}
