import { appendAsLeader } from './commit.js';
import { decodeConfChange, isJoint } from './conf-change.js';
import type { Core } from './core.js';
import type { ProposeMessage } from './message.js';
import { type Entry, noNode } from './types.js';

/**
 * - `appended`: in the leader's log, but not yet committed.
 * - `forwarded`: sent to the leader, and may still be dropped.
 * - Any other result: not proposed, so it is safe to retry.
 */
export type ProposeResult =
  | 'appended'
  | 'forwarded'
  | 'no-leader'
  | 'transferring'
  | 'too-large'
  | 'overloaded'
  | 'conf-change-pending';

export function propose(core: Core, entryType: Entry['type'], data: Uint8Array): ProposeResult {
  if (data.length > core.limits.entryBytesMax) return 'too-large';
  if (core.role === 'leader') return proposeAsLeader(core, entryType, data);
  if (core.leader === noNode) return 'no-leader';
  core.send({ type: 'propose', from: core.id, to: core.leader, term: core.term, entryType, data });
  return 'forwarded';
}

/**
 * Handles a proposal forwarded by a follower. It is appended only in the term in which it was sent, so a
 * follower that applies an entry of a later term without having seen its proposal knows that it was dropped.
 */
export function handlePropose(core: Core, message: ProposeMessage): void {
  if (core.role === 'leader') proposeAsLeader(core, message.entryType, message.data);
}

function proposeAsLeader(core: Core, type: Entry['type'], data: Uint8Array): ProposeResult {
  // This leader was removed from the cluster and is about to step down.
  if (!core.tracker.progress.has(core.id)) return 'no-leader';
  if (core.transferee !== noNode) return 'transferring';
  // Always accept a proposal when nothing is uncommitted, or a large entry could never be
  // committed.
  if (core.uncommittedBytes > 0 && core.uncommittedBytes + data.length > core.limits.uncommittedBytesMax) return 'overloaded';
  if (type === 'conf-change' && !mayChangeConf(core, data)) return 'conf-change-pending';
  const entry = appendAsLeader(core, type, data);
  if (type === 'conf-change') core.pendingConfIndex = entry.index;
  return 'appended';
}

/**
 * Whether this membership change may be proposed now. The previous change must be applied, and in a joint
 * configuration the only valid change is to leave it.
 */
function mayChangeConf(core: Core, data: Uint8Array): boolean {
  const leaves = decodeConfChange(data).steps.length === 0;
  return core.pendingConfIndex <= core.log.applied && isJoint(core.tracker.conf) === leaves;
}
