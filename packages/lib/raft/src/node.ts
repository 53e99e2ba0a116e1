import { assert } from '@flotilla/base';
import { type ConfChange, encodeConfChange } from './conf-change.js';
import { Core, type RaftOptions } from './core.js';
import { campaign, campaignSoon, checkQuorum, leaderLost } from './election.js';
import { applyConfChange, maybeLeaveJoint } from './membership.js';
import type { Message } from './message.js';
import { type ProposeResult, propose } from './proposals.js';
import { requestRead } from './reads.js';
import type { Ready, SoftState, Write } from './ready.js';
import { broadcastHeartbeat, sendDueAppends } from './sending.js';
import { reportReachable, reportSnapshot, reportUnreachable } from './snapshots.js';
import { type RaftStatus, statusOf } from './status.js';
import { step } from './step.js';
import { abortTransfer, transferLeadership } from './transfer.js';
import { type ConfState, type HardState, type NodeId, noNode, type SnapshotMeta } from './types.js';

interface Writing {
  readonly write: Write;
  /**
   * This member's own votes and acknowledgements, which count towards a quorum once the write is
   * durable.
   */
  readonly toSelf: readonly Message[];
}

/**
 * One member of a Raft group as a synchronous, deterministic state machine. Its inputs are ticks,
 * messages and proposals, and its output is `Ready`. It has no clock, network or disk. PreVote and
 * CheckQuorum are always on.
 *
 * It is not reentrant. All other methods may be called while a Ready or a write is outstanding.
 */
export class RaftNode {
  readonly #core: Core;
  #current: Ready | undefined;
  #writing: Writing | undefined;
  /** Messages from this member to itself that wait for no disk write. `advance` processes them. */
  readonly #toSelf: Message[] = [];
  #writtenHardState: HardState;
  #lastSoftState: SoftState = { leader: noNode, role: 'follower' };

  constructor(options: RaftOptions) {
    this.#core = new Core(options);
    this.#writtenHardState = this.#hardState();
  }

  /** Advances the logical clock by one tick, the unit of election and heartbeat timeouts. */
  tick(): void {
    const core = this.#core;
    core.electionElapsed++;
    if (core.role === 'leader') this.#tickLeader();
    // The timer also runs on members that cannot campaign, so that their leader lease expires.
    else if (core.electionElapsed >= core.electionTimeout) campaign(core, 'pre-election');
  }

  #tickLeader(): void {
    const core = this.#core;
    if (core.electionElapsed >= core.electionTicks) {
      core.electionElapsed = 0;
      checkQuorum(core);
      abortTransfer(core);
    }
    core.heartbeatElapsed++;
    if (core.role !== 'leader' || core.heartbeatElapsed < core.heartbeatTicks) return;
    core.heartbeatElapsed = 0;
    broadcastHeartbeat(core);
  }

  /**
   * Processes a message from another member. Unknown senders and stale terms are harmless.
   * @throws LostEntriesError if the message shows that this member lost entries that it
   *   acknowledged
   */
  step(message: Message): void {
    assert(message.to === this.#core.id, 'a message is addressed to this member');
    assert(message.from !== this.#core.id, 'no other member sends with the ID of this member');
    step(this.#core, message);
  }

  /** Campaigns immediately, starting with a pre-vote. */
  campaign(): void {
    campaign(this.#core, 'pre-election');
  }

  propose(data: Uint8Array): ProposeResult {
    assert(data.length > 0, 'empty entries are the leader’s own');
    return propose(this.#core, 'normal', data);
  }

  proposeConfChange(change: ConfChange): ProposeResult {
    return propose(this.#core, 'conf-change', encodeConfChange(change));
  }

  /**
   * Call this for every committed membership change, in log order.
   * @returns the new membership
   */
  applyConfChange(change: ConfChange): ConfState {
    return applyConfChange(this.#core, change);
  }

  /**
   * Requests a ReadState with this context. None arrives if the request is lost or the leader
   * changes, so the caller must retry.
   * @returns false if there is no leader
   */
  readIndex(context: number): boolean {
    return requestRead(this.#core, context);
  }

  transferLeadership(target: NodeId): void {
    transferLeadership(this.#core, target);
  }

  /**
   * @param mayApply false while the state machine cannot accept entries; `committed` is then empty
   * @returns undefined if there is no work, or the previous Ready has not been advanced yet
   */
  ready(mayApply = true): Ready | undefined {
    const core = this.#core;
    if (this.#current !== undefined) return undefined;
    sendDueAppends(core);
    if (!this.#hasWork(mayApply)) return undefined;
    const softState = { leader: core.leader, role: core.role };
    const write = this.#beginWrite();
    const ready: Ready = {
      softState: sameSoftState(softState, this.#lastSoftState) ? undefined : softState,
      messages: core.outbox.splice(0),
      write,
      committed: mayApply ? core.log.nextCommitted(core.limits.committedBytesMax) : [],
      readStates: core.readStates.splice(0),
    };
    this.#lastSoftState = softState;
    this.#current = ready;
    return ready;
  }

  /** Call this after sending the messages, starting the disk write and applying the committed entries of `ready`. */
  advance(ready: Ready): void {
    const core = this.#core;
    assert(this.#current === ready, 'Readys are advanced one by one');
    this.#current = undefined;
    const applied = ready.committed.at(-1);
    if (applied !== undefined) core.log.appliedTo(applied.index);
    for (const message of this.#toSelf.splice(0)) step(core, message);
    maybeLeaveJoint(core);
  }

  /** Reports that `write` is durable. */
  persisted(write: Write): void {
    const core = this.#core;
    assert(this.#writing?.write === write, 'writes complete one at a time');
    const { toSelf } = this.#writing;
    this.#writing = undefined;
    core.durableTerm = write.hardState.term;
    const last = write.entries.at(-1);
    if (last !== undefined) core.log.stableTo(last);
    if (write.snapshot !== undefined) core.log.snapshotInstalled(write.snapshot);
    for (const message of toSelf) step(core, message);
    maybeLeaveJoint(core);
  }

  /**
   * Starts a write if there is unpersisted state and no write is in progress. If nothing needs to
   * be written, the messages that waited for persistence are released immediately.
   */
  #beginWrite(): Write | undefined {
    const core = this.#core;
    if (this.#writing !== undefined) return undefined;
    const statements = core.outboxAfterPersist.splice(0);
    const messages = statements.filter((message) => message.to !== core.id);
    const toSelf = statements.filter((message) => message.to === core.id);
    if (!this.#mustWrite()) {
      core.outbox.push(...messages);
      this.#toSelf.push(...toSelf);
      return undefined;
    }
    const hardState = this.#hardState();
    const { log } = core;
    const write = { hardState, voted: this.#voted(), snapshot: log.pendingSnapshot, entries: log.unstable(), messages };
    this.#writtenHardState = hardState;
    this.#writing = { write, toSelf };
    return write;
  }

  #mustWrite(): boolean {
    const { log } = this.#core;
    return this.#voted() || log.hasUnstable || log.pendingSnapshot !== undefined;
  }

  /**
   * Whether the term or vote changed. A new commit index alone needs no write, because a restarted
   * member learns it from the leader.
   */
  #voted(): boolean {
    const { term, vote } = this.#core;
    return term !== this.#writtenHardState.term || vote !== this.#writtenHardState.vote;
  }

  /**
   * Discards the log entries up to `index`, which must have been applied.
   * @returns the new start of the log
   */
  compact(index: number): { index: number; term: number } {
    return this.#core.log.compact(index);
  }

  /**
   * The snapshot that was received but is not installed yet. Undefined if there is none, or if the
   * log already covered it.
   */
  get pendingSnapshot(): SnapshotMeta | undefined {
    return this.#core.log.pendingSnapshot;
  }

  reportUnreachable(id: NodeId): void {
    reportUnreachable(this.#core, id);
  }

  reportReachable(id: NodeId): void {
    reportReachable(this.#core, id);
  }

  reportSnapshot(to: NodeId, succeeded: boolean): void {
    reportSnapshot(this.#core, to, succeeded);
  }

  /** Hints that member `id` is down, in case it is the leader. See `leaderLost`. */
  reportLeaderLost(id: NodeId): void {
    leaderLost(this.#core, id);
  }

  /**
   * Campaigns within a few ticks, staggered by member ID. Use it when there cannot be a leader yet, such as
   * at cluster start.
   */
  campaignSoon(): void {
    if (this.#core.leader === noNode && this.#core.role === 'follower') campaignSoon(this.#core);
  }

  get term(): number {
    return this.#core.term;
  }

  /** Whether this member is still recovering entries that its disk lost. See `Fence`. */
  get fenced(): boolean {
    return this.#core.fence !== undefined;
  }

  /** Returns a copy of the full status. Too expensive to call on every request. */
  status(): RaftStatus {
    return statusOf(this.#core);
  }

  #hasWork(mayApply: boolean): boolean {
    const { outbox, outboxAfterPersist, log, readStates, leader, role } = this.#core;
    if (outbox.length + readStates.length > 0 || (mayApply && log.canApply)) return true;
    if (!sameSoftState({ leader, role }, this.#lastSoftState)) return true;
    return this.#writing === undefined && (outboxAfterPersist.length > 0 || this.#mustWrite());
  }

  #hardState(): HardState {
    return { term: this.#core.term, vote: this.#core.vote, commit: this.#core.log.committed };
  }
}

function sameSoftState(a: SoftState, b: SoftState): boolean {
  return a.leader === b.leader && a.role === b.role;
}
