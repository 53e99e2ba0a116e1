import { maybeCommit } from './commit.js';
import { type ConfChange, encodeConfChange, isJoint, nextConfState } from './conf-change.js';
import type { Core } from './core.js';
import { propose } from './proposals.js';
import { becomeFollower } from './roles.js';
import { abortTransfer } from './transfer.js';
import { type ConfState, noNode } from './types.js';

/**
 * Applies a committed membership change.
 * @returns the new membership
 */
export function applyConfChange(core: Core, change: ConfChange): ConfState {
  adoptConf(core, nextConfState(core.tracker.conf, change));
  return core.tracker.conf;
}

/** Switches to the membership from a conf change or a snapshot. */
export function adoptConf(core: Core, conf: ConfState): void {
  core.tracker.setConf(conf, core.log.lastIndex + 1);
  if (core.role !== 'leader') return;
  if (!core.tracker.isVoter(core.id)) {
    becomeFollower(core, core.term, noNode); // This leader was removed or demoted, so it steps down.
    return;
  }
  maybeCommit(core); // With fewer voters, pending entries may already have a quorum.
  core.appendsDue = true; // to start replicating to new members
  if (!core.tracker.isVoter(core.transferee)) abortTransfer(core);
}

/** On the leader, proposes leaving a joint configuration once its entry has been applied. */
export function maybeLeaveJoint(core: Core): void {
  if (core.role !== 'leader' || !isJoint(core.tracker.conf) || core.pendingConfIndex > core.log.applied) return;
  propose(core, 'conf-change', encodeConfChange({ steps: [], context: new Uint8Array(0) }));
}
