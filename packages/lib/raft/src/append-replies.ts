import type { Core } from './core.js';
import type { NodeId } from './types.js';

/** Acknowledges the entries up to `index`. The message is sent only after they are durable. */
export function acknowledgeAppend(core: Core, to: NodeId, index: number): void {
  const { id: from, term } = core;
  // List every field explicitly: this runs once per proposal on the leader, and an object spread is ten times slower.
  core.sendAfterPersist({
    type: 'append-response',
    from,
    to,
    term,
    index,
    reject: false,
    hintIndex: 0,
    hintTerm: 0,
    lost: false,
  });
}

/**
 * @param hint the last position at which the logs may match; index 0 if the rejection only reports
 *   a newer term
 */
export function refuseAppend(core: Core, to: NodeId, index: number, hint: { index: number; term: number }): void {
  const { id: from, term } = core;
  const lost = core.fence !== undefined;
  const { index: hintIndex, term: hintTerm } = hint;
  core.sendAfterPersist({ type: 'append-response', from, to, term, index, reject: true, hintIndex, hintTerm, lost });
}
