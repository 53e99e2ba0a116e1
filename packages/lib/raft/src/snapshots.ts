import { acknowledgeAppend } from './append-replies.js';
import type { Core } from './core.js';
import { leaderAlive } from './election.js';
import { adoptConf } from './membership.js';
import type { SnapshotMessage } from './message.js';
import { sendAppend } from './sending.js';
import type { NodeId } from './types.js';

/** Handles a fully received snapshot. The acknowledgement is sent after the application has installed it. */
export function handleSnapshot(core: Core, message: SnapshotMessage): void {
  leaderAlive(core, message.from);
  const { snapshot } = message;
  const { log } = core;
  if (snapshot.index > log.committed) {
    // If the log already has the snapshot's last entry, only the commit index needs to advance.
    if (log.matches(snapshot.index, snapshot.term)) log.commitTo(snapshot.index);
    else {
      log.restore(snapshot);
      core.liftFence();
      adoptConf(core, snapshot.conf);
    }
  }
  acknowledgeAppend(core, message.from, log.committed);
}

/**
 * Called on the leader with the result of a snapshot transfer. After a success, the follower's
 * acknowledgement follows.
 */
export function reportSnapshot(core: Core, to: NodeId, succeeded: boolean): void {
  const progress = core.tracker.progress.get(to);
  if (core.role !== 'leader' || progress?.state !== 'snapshot') return;
  if (!succeeded) progress.pendingSnapshot = 0;
  progress.becomeProbe();
  // Pause until the next heartbeat response. An immediate append could arrive before the snapshot
  // is installed, or fail again.
  progress.probeSent = true;
}

/** Stops pipelining appends to follower `id`, after messages to it could not be delivered. */
export function reportUnreachable(core: Core, id: NodeId): void {
  const progress = core.tracker.progress.get(id);
  if (core.role === 'leader' && progress?.state === 'replicate') progress.becomeProbe();
}

/** The connection to `id` is restored, so send an append without waiting for the next heartbeat. */
export function reportReachable(core: Core, id: NodeId): void {
  if (core.role === 'leader') sendAppend(core, id, true);
}
