import type { Persisted, Pod, PodDisruptionBudget } from '@flotilla/api';
import { podCondition } from '@flotilla/controller-kit';
import type { PodInfo } from '../../cache/pod-info.js';
import type { Snapshot } from '../../cache/snapshot.js';
import { stateKey } from '../../framework/cycle-state.js';
import { fitMessage } from '../../framework/fit-error.js';
import type { FilterSimulation, NodeRejections, Plugin, PostFilterResult } from '../../framework/plugin.js';
import { preemptionCandidatesMin, preemptionCandidatesPercent } from '../../limits.js';
import { bestCandidate, type Candidate } from './best-candidate.js';
import type { Budgets } from './budgets.js';
import { selectVictims } from './victims.js';

/**
 * The prefix of preemption failure messages. To match kube-scheduler, it includes the text that the
 * DynamicResources plugin reports for pods without ResourceClaims.
 */
const prefix = 'no new claims to deallocate, preemption: ';

const declined = { reasons: ['Preemption was declined by an extender'], plugin: 'DefaultPreemption' };

/** The minimum number of candidate nodes for preemption. */
export interface MinCandidateNodes {
  readonly absolute: number;
  readonly percent: number;
}

export const defaultMinCandidateNodes: MinCandidateNodes = {
  absolute: preemptionCandidatesMin,
  percent: preemptionCandidatesPercent,
};

/** Set in the cycle state of a pod whose preemption candidates extenders may drop or change. */
export const candidateReview = stateKey<(candidates: readonly Candidate[]) => Promise<readonly Candidate[]>>('candidateReview');

/** Evicts the victims of a preemption. It must not block. */
export type Evict = (victims: readonly Persisted<Pod>[], preemptor: Persisted<Pod>, nodeName: string) => void;

/**
 * Preempts pods of lower priority for an unschedulable pod, on the node where that costs least. PodDisruptionBudgets are respected if any
 * node allows it.
 */
export function defaultPreemption(
  trial: FilterSimulation,
  evict: Evict,
  budgets: Budgets,
  least = defaultMinCandidateNodes,
): Plugin {
  // Each search resumes where the last one ended, so that the same nodes do not supply all victims.
  let start = 0;
  return {
    name: 'DefaultPreemption',
    postFilter(state, pod, snapshot, rejections) {
      const obstacle = whyNotEligible(pod, snapshot, rejections);
      if (obstacle !== undefined) return { message: `${prefix}${obstacle}.`, ...keptNomination(pod) };
      const { candidates, fruitless } = findCandidates(pod, snapshot, rejections, trial, budgets(), { ...least, start });
      start = (start + candidates.length + fruitless.size) % Math.max(1, snapshot.nodes.length);
      const preempt = (approved: readonly Candidate[]): PostFilterResult => {
        const best = bestCandidate(approved);
        if (best === undefined) return { message: `${prefix}${fitMessage(snapshot.nodes.length, fruitless)}` };
        const ending = best.victims.filter((victim) => victim.pod.metadata.deletionTimestamp === undefined);
        evict(
          ending.map((victim) => victim.pod),
          pod.pod,
          best.nodeName,
        );
        return { nominatedNodeName: best.nodeName, preempted: true, message: '' };
      };
      const review = state.read(candidateReview);
      if (review === undefined || candidates.length === 0) return preempt(candidates);
      for (const { nodeName } of candidates) fruitless.set(nodeName, declined);
      return { message: '', deferred: review(candidates).then(preempt) };
    },
  };
}

/** @returns why this pod is not eligible to preempt */
function whyNotEligible({ pod, priority }: PodInfo, snapshot: Snapshot, rejections: NodeRejections): string | undefined {
  if (pod.spec.preemptionPolicy === 'Never') return 'not eligible due to preemptionPolicy=Never';
  const node = snapshot.get(pod.status?.nominatedNodeName ?? '');
  // Allow a new preemption if the nominated node is gone or was cordoned or tainted, because waiting for its
  // victims to terminate would not help.
  if (node === undefined || rejections.get(node.name)?.unresolvable === true) return undefined;
  for (const other of node.pods()) {
    if (other.priority < priority && isBeingPreempted(other.pod)) {
      return 'not eligible due to a terminating pod on the nominated node';
    }
  }
  return undefined;
}

function isBeingPreempted(pod: Pod): boolean {
  if (pod.metadata.deletionTimestamp === undefined) return false;
  const condition = podCondition(pod, 'DisruptionTarget');
  return condition?.status === 'True' && condition.reason === 'PreemptionByScheduler';
}

function keptNomination({ pod }: PodInfo): { nominatedNodeName?: string } {
  const nominatedNodeName = pod.status?.nominatedNodeName ?? '';
  return nominatedNodeName === '' ? {} : { nominatedNodeName };
}

function findCandidates(
  pod: PodInfo,
  snapshot: Snapshot,
  rejections: NodeRejections,
  trial: FilterSimulation,
  budgets: readonly PodDisruptionBudget[],
  { start, ...least }: MinCandidateNodes & { readonly start: number },
) {
  const candidates: Candidate[] = [];
  const fruitless = new Map<string, { reasons: readonly string[]; plugin: string }>();
  const enough = Math.max(least.absolute, Math.floor((snapshot.nodes.length * least.percent) / 100));
  const plugin = 'DefaultPreemption';
  for (const node of [...snapshot.nodes.slice(start), ...snapshot.nodes.slice(0, start)]) {
    // The search goes on for as long as every candidate violates a disruption budget.
    if (candidates.length >= enough && candidates.some(({ violations }) => violations === 0)) break;
    if (rejections.get(node.name)?.unresolvable === true) {
      fruitless.set(node.name, { reasons: ['Preemption is not helpful for scheduling'], plugin });
      continue;
    }
    const found = selectVictims(pod, node, snapshot, trial, budgets);
    if ('reasons' in found) fruitless.set(node.name, { reasons: found.reasons, plugin });
    else candidates.push({ nodeName: node.name, ...found });
  }
  return { candidates, fruitless };
}
