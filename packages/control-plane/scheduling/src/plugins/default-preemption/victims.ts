import type { PodDisruptionBudget } from '@flotilla/api';
import type { NodeInfo } from '../../cache/node-info.js';
import type { PodInfo } from '../../cache/pod-info.js';
import { type Snapshot, withNode } from '../../cache/snapshot.js';
import type { FilterSimulation, Rejection } from '../../framework/plugin.js';
import { podsViolatingBudgets } from './budgets.js';

const noVictims: Rejection = { reasons: ['No preemption victims found for incoming pod'] };

export interface Victims {
  /** The pods to preempt, most important first. */
  readonly victims: readonly PodInfo[];
  /** The number of victims whose eviction violates a disruption budget. */
  readonly violations: number;
}

/**
 * Selects the fewest and least important victims on a node. Removes all pods of lower priority,
 * then reprieves each one with which the preemptor still fits: first those that disruption budgets
 * protect, then by importance.
 * @returns the reason, if removing all of them is not enough
 */
export function selectVictims(
  pod: PodInfo,
  node: NodeInfo,
  snapshot: Snapshot,
  trial: FilterSimulation,
  budgets: readonly PodDisruptionBudget[],
): Victims | Rejection {
  const lower = [...node.pods()].filter((other) => other.priority < pod.priority).sort(byImportance);
  if (lower.length === 0) return noVictims;
  const emptied = node.clone();
  for (const { uid } of lower) emptied.removePod(uid);
  const without = withNode(snapshot, emptied);
  if (!trial.fits(pod, emptied, without)) return trial.rejection?.(pod, emptied, without) ?? noVictims;
  const isProtected = podsViolatingBudgets(lower, budgets);
  const victims: PodInfo[] = [];
  for (const other of [...isProtected, ...lower.filter((one) => !isProtected.has(one))]) {
    emptied.addPod(other);
    if (trial.fits(pod, emptied, without)) continue;
    emptied.removePod(other.uid);
    victims.push(other);
  }
  if (victims.length === 0) return noVictims; // only an extender rejected the node
  return { victims: victims.sort(byImportance), violations: victims.filter((victim) => isProtected.has(victim)).length };
}

/** Higher priority first; among equals the one that has run longer. */
function byImportance(a: PodInfo, b: PodInfo): number {
  return b.priority - a.priority || startMs(a) - startMs(b);
}

/** Returns the pod's start time. A pod that has not started sorts after all others. */
export function startMs({ pod }: PodInfo): number {
  const started = Date.parse(pod.status?.startTime ?? '');
  return Number.isNaN(started) ? Number.MAX_SAFE_INTEGER : started;
}
