import type { Pod } from '@flotilla/api';
import type { NodeInfo } from '../../cache/node-info.js';
import type { Snapshot } from '../../cache/snapshot.js';
import type { TopologyCounts } from '../../cache/topology-counts.js';
import type { Rejection } from '../../framework/plugin.js';
import { type SpreadConstraint, selects } from './constraints.js';
import type { SiblingCounter } from './count-siblings.js';

interface CountedConstraint {
  readonly constraint: SpreadConstraint;
  readonly siblings: TopologyCounts;
  /** The lowest number of matching pods in any topology domain, or 0 if there are fewer domains than `minDomains`. */
  readonly min: number;
  /** 1 if the pod matches the constraint's own selector, otherwise 0. */
  readonly self: number;
}

export type HardSpread = readonly CountedConstraint[];

const missingLabel: Rejection = {
  reasons: ["node(s) didn't match pod topology spread constraints (missing required label)"],
  unresolvable: true,
};
const tooMany: Rejection = { reasons: ["node(s) didn't match pod topology spread constraints"] };

/**
 * Counts the matching pods per topology domain for each DoNotSchedule constraint.
 * @returns undefined if there are no constraints
 */
export function countHardSpread(
  pod: Pod,
  constraints: readonly SpreadConstraint[],
  snapshot: Snapshot,
  counter: SiblingCounter,
): HardSpread | undefined {
  if (constraints.length === 0) return undefined;
  return counter.count(constraints, true, pod, snapshot).flatMap((siblings, i) => {
    const constraint = constraints[i];
    if (constraint === undefined) return [];
    const { domains, min } = siblings.extent(constraint.topologyKey);
    return [{ constraint, siblings, min: domains < constraint.minDomains ? 0 : min, self: selects(constraint, pod) ? 1 : 0 }];
  });
}

export function rejectHardSpread(spread: HardSpread, node: NodeInfo): Rejection | undefined {
  for (const { constraint, siblings, min, self } of spread) {
    const value = node.labels[constraint.topologyKey];
    if (value === undefined) return missingLabel;
    if ((siblings.of(constraint.topologyKey, value) ?? 0) + self - min > constraint.maxSkew) return tooMany;
  }
  return undefined;
}
