import type { Pod } from '@flotilla/api';
import type { NodeInfo } from '../../cache/node-info.js';
import type { Snapshot } from '../../cache/snapshot.js';
import type { TopologyCounts } from '../../cache/topology-counts.js';
import { nodeScoreMax } from '../../limits.js';
import { type constraintsOf, hasAllKeys, type SpreadConstraint } from './constraints.js';
import type { SiblingCounter } from './count-siblings.js';

interface CountedConstraint {
  readonly constraint: SpreadConstraint;
  readonly siblings: TopologyCounts;
  /** The weight of each matching pod, which grows with the number of domains. */
  readonly weight: number;
}

export interface SoftSpread {
  readonly counted: readonly CountedConstraint[];
  /** Nodes without a label that a constraint needs: their score is 0. */
  readonly ignored: ReadonlySet<string>;
}

/** @returns undefined if the pod has no soft spread constraints */
export function countSoftSpread(
  pod: Pod,
  candidates: readonly NodeInfo[],
  snapshot: Snapshot,
  { constraints, system }: ReturnType<typeof constraintsOf>,
  counter: SiblingCounter,
): SoftSpread | undefined {
  if (constraints.length === 0) return undefined;
  const ignored = new Set(system ? [] : candidates.filter((node) => !hasAllKeys(constraints, node)).map(({ name }) => name));
  const scored = candidates.filter(({ name }) => !ignored.has(name));
  const counted = counter.count(constraints, !system, pod, snapshot).flatMap((siblings, i): readonly CountedConstraint[] => {
    const constraint = constraints[i];
    if (constraint === undefined) return [];
    // Nodes without the label count as one more domain.
    const domains = new Set(scored.map(({ labels }) => labels[constraint.topologyKey]));
    return [{ constraint, siblings, weight: weightOf(domains.size) }];
  });
  return { counted, ignored };
}

/**
 * The raw score grows with the matching pods in the node's domains; `normalizeSoftSpread` inverts
 * it.
 */
export function scoreSoftSpread({ counted, ignored }: SoftSpread, node: NodeInfo): number {
  if (ignored.has(node.name)) return 0;
  let score = 0;
  for (const { constraint, siblings, weight } of counted) {
    const value = node.labels[constraint.topologyKey];
    if (value === undefined) continue;
    score += (siblings.of(constraint.topologyKey, value) ?? 0) * weight + (constraint.maxSkew - 1);
  }
  return Math.round(score);
}

export function normalizeSoftSpread({ ignored }: SoftSpread, scores: number[], nodes: readonly NodeInfo[]): void {
  const counted = scores.filter((_, i) => !ignored.has(nodes[i]?.name ?? ''));
  const min = Math.min(...counted);
  const max = Math.max(...counted);
  for (const [i, score] of scores.entries()) {
    if (ignored.has(nodes[i]?.name ?? '')) scores[i] = 0;
    else scores[i] = max === 0 ? nodeScoreMax : Math.floor((nodeScoreMax * (max + min - score)) / max);
  }
}

function weightOf(domainCount: number): number {
  return Math.log(domainCount + 2);
}
