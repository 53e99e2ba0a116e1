import { startMs, type Victims } from './victims.js';

/** A node and the victims to preempt on it. */
export interface Candidate extends Victims {
  readonly nodeName: string;
}

/**
 * Added to each victim's priority before they are summed, so that a victim with a negative priority still
 * increases a node's preemption cost.
 */
const priorityOffset = 2 ** 31;

/** The criteria for choosing a preemption candidate, in order of precedence. Lower values win. */
const criteria: readonly ((candidate: Candidate) => number)[] = [
  ({ violations }) => violations,
  ({ victims }) => victims[0]?.priority ?? Number.NEGATIVE_INFINITY,
  ({ victims }) => victims.reduce((sum, { priority }) => sum + priority + priorityOffset, 0),
  ({ victims }) => victims.length,
  // Prefer the node whose highest-priority victims started last: they lose the least work.
  ({ victims }) => -Math.min(...victims.filter(({ priority }) => priority === victims[0]?.priority).map(startMs)),
];

export function bestCandidate(candidates: readonly Candidate[]): Candidate | undefined {
  let left = candidates;
  for (const criterion of criteria) {
    if (left.length <= 1) break;
    const min = Math.min(...left.map(criterion));
    left = left.filter((candidate) => criterion(candidate) === min);
  }
  return left[0];
}
