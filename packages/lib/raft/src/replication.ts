import { acknowledgeAppend, refuseAppend } from './append-replies.js';
import { maybeCommit } from './commit.js';
import type { Core } from './core.js';
import { leaderAlive } from './election.js';
import type { AppendMessage, AppendResponse, CommitMessage, HeartbeatMessage, HeartbeatResponse } from './message.js';
import type { Progress } from './progress.js';
import { releaseConfirmedReads } from './reads.js';
import { probeWindow, sendAppend } from './sending.js';
import { completeTransfer } from './transfer.js';
import { LostEntriesError } from './types.js';

export function handleAppend(core: Core, message: AppendMessage): void {
  leaderAlive(core, message.from);
  const { log } = core;
  if (message.prevIndex < log.committed) {
    // Committed entries always match the leader's, so no comparison is needed.
    acknowledgeAppend(core, message.from, log.committed);
    return;
  }
  const agreed = log.takeOver(message.prevIndex, message.prevTerm, message.entries);
  if (agreed === undefined) {
    refuse(core, message);
    return;
  }
  core.liftFence();
  log.commitTo(Math.min(message.commit, agreed));
  acknowledgeAppend(core, message.from, agreed);
}

/**
 * Advances a follower's commit index if it has the entry with this index and term, which implies that all
 * earlier entries match too (Raft §5.3).
 */
export function handleCommit(core: Core, { from, index, indexTerm }: CommitMessage): void {
  leaderAlive(core, from);
  if (core.log.matches(index, indexTerm)) core.log.commitTo(index);
}

/**
 * Rejects an append, with the last position at which the logs may match as a hint. This lets the
 * leader skip whole terms.
 */
function refuse(core: Core, { from, prevIndex, prevTerm }: Pick<AppendMessage, 'from' | 'prevIndex' | 'prevTerm'>): void {
  const { log } = core;
  refuseAppend(core, from, prevIndex, log.findConflict(Math.min(prevIndex, log.lastIndex), prevTerm));
}

export function handleAppendResponse(core: Core, message: AppendResponse): void {
  const progress = core.tracker.progress.get(message.from);
  if (core.role !== 'leader' || progress === undefined) return;
  progress.recentActive = true;
  if (message.reject) handleRefusal(core, message, progress);
  else handleAcknowledgement(core, message, progress);
}

function handleRefusal(core: Core, message: AppendResponse, progress: Progress): void {
  // Find the index from which to retry. The leader's entries with a term above `hintTerm` cannot match the
  // follower's log, so they are skipped.
  if (message.lost) progress.forget(message.index);
  const next = message.hintTerm > 0 ? core.log.findConflict(message.hintIndex, message.hintTerm).index : message.hintIndex;
  if (!progress.rejected(message.index, next)) return;
  if (progress.state === 'replicate') progress.becomeProbe();
  sendAppend(core, message.from, true);
}

function handleAcknowledgement(core: Core, message: AppendResponse, progress: Progress): void {
  const news = progress.acknowledged(message.index);
  const probeAnswered = progress.state === 'probe' && progress.match === message.index;
  if (!news && !probeAnswered) return;
  if (progress.state === 'probe') progress.becomeReplicate();
  else if (progress.state === 'snapshot' && progress.match + 1 >= core.log.firstIndex) progress.becomeReplicate();
  else if (progress.state === 'replicate') progress.inflights.freeUpTo(message.index);
  maybeCommit(core);
  core.appendsDue = true;
  if (message.from !== core.id) completeTransfer(core, message.from, progress);
}

/** @throws LostEntriesError if the leader's commit index is beyond this member's log */
export function handleHeartbeat(core: Core, message: HeartbeatMessage): void {
  leaderAlive(core, message.from);
  const { id, term, log } = core;
  // The leader caps a heartbeat's commit index at what this member has acknowledged, so an index beyond the
  // log means that entries were lost.
  if (message.commit <= log.lastIndex) log.commitTo(message.commit);
  else if (core.fence === undefined) throw new LostEntriesError(log.lastIndex, message.commit);
  else refuse(core, { from: message.from, prevIndex: message.commit, prevTerm: term });
  const response = { type: 'heartbeat-response', from: id, to: message.from, term, readRound: message.readRound } as const;
  // The response depends only on the term being durable, so heartbeats continue while the disk is
  // busy with entries.
  if (term === core.durableTerm) core.send(response);
  else core.sendAfterPersist(response);
}

export function handleHeartbeatResponse(core: Core, message: HeartbeatResponse): void {
  const progress = core.tracker.progress.get(message.from);
  if (core.role !== 'leader' || progress === undefined) return;
  progress.recentActive = true;
  progress.probeSent = false;
  if (progress.state === 'probe') sendAppend(core, message.from, true);
  else if (progress.match < core.log.lastIndex) probeWindow(core, message.from);
  // Repeat the timeout-now message of a pending leadership transfer. It may have been lost, or may have
  // arrived before the target knew that it is a voter.
  completeTransfer(core, message.from, progress);
  core.reads.confirm(message.from, message.readRound);
  releaseConfirmedReads(core);
}
