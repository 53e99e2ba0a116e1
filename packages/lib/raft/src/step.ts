import { assert } from '@flotilla/base';
import { refuseAppend } from './append-replies.js';
import type { Core } from './core.js';
import { campaign, handleVote, handleVoteResponse } from './election.js';
import type { Message, VoteMessage } from './message.js';
import { handlePropose } from './proposals.js';
import { handleReadIndex, handleReadIndexResponse } from './reads.js';
import { handleAppend, handleAppendResponse, handleCommit, handleHeartbeat, handleHeartbeatResponse } from './replication.js';
import { becomeFollower } from './roles.js';
import { handleSnapshot } from './snapshots.js';
import { handleTransfer } from './transfer.js';
import { type NodeId, noNode } from './types.js';

type Handlers = { readonly [Type in Message['type']]: (core: Core, message: Extract<Message, { type: Type }>) => void };

const handlers: Handlers = {
  append: handleAppend,
  'append-response': handleAppendResponse,
  commit: handleCommit,
  heartbeat: handleHeartbeat,
  'heartbeat-response': handleHeartbeatResponse,
  snapshot: handleSnapshot,
  vote: handleVote,
  'vote-response': handleVoteResponse,
  'timeout-now': (core) => campaign(core, 'transfer'),
  'transfer-leader': handleTransfer,
  propose: handlePropose,
  'read-index': handleReadIndex,
  'read-index-response': handleReadIndexResponse,
};

/** Processes one message: first compares its term with the local term, then dispatches it. */
export function step(core: Core, message: Message): void {
  const { term } = message;
  if (term > core.term) {
    // Ignore a vote request while the current leader's lease is valid, except for a leadership transfer.
    if (message.type === 'vote' && core.inLease && !message.transfer) return;
    if (!leavesTermAlone(message)) becomeFollower(core, term, isFromLeader(message) ? message.from : noNode);
  } else if (term !== 0 && term < core.term) {
    answerStale(core, message);
    return;
  }
  if (isFromLeader(message)) follow(core, message.from);
  // The cast is safe, because the `Handlers` type pairs each handler with its message type.
  const handle = handlers[message.type] as (core: Core, message: Message) => void;
  handle(core, message);
}

/**
 * Pre-vote requests and grants carry a future term, so they do not advance the local term. A
 * rejected pre-vote carries the voter's actual term.
 */
function leavesTermAlone(message: Message): boolean {
  return (message.type === 'vote' && message.preVote) || (message.type === 'vote-response' && message.preVote && !message.reject);
}

function isFromLeader({ type }: Message): boolean {
  return type === 'append' || type === 'commit' || type === 'heartbeat' || type === 'snapshot';
}

/**
 * Responds to a message from an older term. A stale leader or pre-candidate must learn the current
 * term to rejoin.
 */
function answerStale(core: Core, message: Message): void {
  if (isFromLeader(message)) refuseAppend(core, message.from, 0, { index: 0, term: 0 });
  else if (message.type === 'vote') refuseStaleVote(core, message);
}

function refuseStaleVote(core: Core, { from, preVote }: VoteMessage): void {
  if (preVote) core.sendAfterPersist({ type: 'vote-response', from: core.id, to: from, term: core.term, preVote, reject: true });
}

/** A message from the current term's leader ends any campaign. */
function follow(core: Core, leader: NodeId): void {
  assert(core.role !== 'leader', 'a term has one leader');
  if (core.role !== 'follower') becomeFollower(core, core.term, leader);
}
