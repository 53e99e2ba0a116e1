import { defined } from '@flotilla/base';
import type { Core } from './core.js';
import type { Progress } from './progress.js';
import { entryBytes, type NodeId } from './types.js';

/**
 * Sends one append with the entries that `to` lacks, or a snapshot if they are compacted, unless
 * flow control has paused the follower.
 * @param evenIfEmpty send a probe even if there are no entries
 * @returns whether a message was sent
 */
export function sendAppend(core: Core, to: NodeId, evenIfEmpty: boolean): boolean {
  const progress = core.tracker.progress.get(to);
  if (progress === undefined || progress.paused) return false;
  const prevIndex = progress.next - 1;
  const prevTerm = core.log.term(prevIndex);
  if (prevTerm === undefined) return sendSnapshot(core, to, progress);
  const entries = core.log.slice(progress.next, core.limits.appendBytesMax);
  if (entries.length === 0 && !evenIfEmpty) return false;
  const commit = core.log.committed;
  core.send({ type: 'append', from: core.id, to, term: core.term, prevIndex, prevTerm, entries, commit });
  progress.sentCommit = commit;
  if (entries.length > 0 || progress.state === 'probe') {
    const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
    progress.sentEntries(prevIndex + entries.length, bytes);
  }
  return true;
}

/** Sends each follower its missing entries, up to the in-flight limit, and the new commit index. */
export function sendDueAppends(core: Core): void {
  if (!core.appendsDue) return;
  core.appendsDue = false;
  if (core.role !== 'leader') return;
  for (const [to, progress] of core.tracker.progress) {
    if (to === core.id) continue;
    while (sendAppend(core, to, progress.state === 'probe' && progress.sentCommit < core.log.committed));
    sendCommit(core, to, progress);
  }
}

/**
 * Sends the commit index to a follower that has been sent all committed entries. Other followers
 * learn it from their next append.
 */
function sendCommit(core: Core, to: NodeId, progress: Progress): void {
  const index = core.log.committed;
  if (progress.state !== 'replicate' || progress.sentCommit >= index || progress.next <= index) return;
  const indexTerm = defined(core.log.term(index), 'the committed entry has a term');
  core.send({ type: 'commit', from: core.id, to, term: core.term, index, indexTerm });
  progress.sentCommit = index;
}

/**
 * Sends an empty append after the last entry that was sent. The response frees the in-flight
 * window, or reveals that appends were lost, which would otherwise go undetected.
 */
export function probeWindow(core: Core, to: NodeId): void {
  const progress = core.tracker.progress.get(to);
  if (progress?.state !== 'replicate') return;
  const prevIndex = progress.next - 1;
  const prevTerm = core.log.term(prevIndex);
  if (prevTerm === undefined) {
    // The unacknowledged entries were compacted, so probe again from the follower's match index.
    progress.becomeProbe();
    sendAppend(core, to, true);
    return;
  }
  core.send({ type: 'append', from: core.id, to, term: core.term, prevIndex, prevTerm, entries: [], commit: core.log.committed });
}

export function broadcastHeartbeat(core: Core): void {
  for (const to of core.others()) sendHeartbeat(core, to);
}

function sendHeartbeat(core: Core, to: NodeId): void {
  const progress = defined(core.tracker.progress.get(to), 'the member is tracked');
  // Cap the commit index at the match index, because the follower's later entries may conflict.
  const commit = Math.min(progress.match, core.log.committed);
  core.send({ type: 'heartbeat', from: core.id, to, term: core.term, commit, readRound: core.reads.round });
}

function sendSnapshot(core: Core, to: NodeId, progress: Progress): boolean {
  // Do not waste a snapshot on an unresponsive member.
  if (!progress.recentActive) return false;
  const index = core.log.applied;
  const term = defined(core.log.term(index), 'the applied entry has a term');
  progress.becomeSnapshot(index);
  core.send({ type: 'snapshot', from: core.id, to, term: core.term, snapshot: { index, term, conf: core.tracker.conf } });
  return true;
}
