import type { Node, Pod } from '@flotilla/api';
import { refusalOf } from '../pod-model/admission.js';
import { isCritical } from '../pod-model/critical.js';
import type { Termination } from './pod-worker.js';

/** For a pod that has to make room: in the words of Kubernetes. */
export const preempted: Termination = {
  reason: 'Preempting',
  message: 'Preempted in order to admit critical pod',
  graceSeconds: 1,
};

/**
 * The fewest pods that have to go so that a critical one fits, the least important first.
 * @returns undefined when it would not fit even then, or is not critical
 */
export function victimsOf(pod: Pod, node: Node, others: readonly Pod[]): readonly Pod[] | undefined {
  if (!isCritical(pod)) return undefined;
  const candidates = others
    .filter((other) => !isCritical(other))
    .sort((a, b) => (a.spec.priority ?? 0) - (b.spec.priority ?? 0) || qualityOf(a) - qualityOf(b));
  const fitsWithout = (victims: readonly Pod[]) =>
    refusalOf(
      pod,
      node,
      others.filter((other) => !victims.includes(other)),
    ) === undefined;
  const count = candidates.findIndex((_pod, index) => fitsWithout(candidates.slice(0, index + 1))) + 1;
  if (count === 0) return undefined;
  // Some of them may have gone for nothing: the small ones before a large one.
  let victims = candidates.slice(0, count);
  for (const one of [...victims].reverse()) {
    const fewer = victims.filter((victim) => victim !== one);
    if (fitsWithout(fewer)) victims = fewer;
  }
  return victims;
}

function qualityOf({ status }: Pod): number {
  return ['BestEffort', 'Burstable', 'Guaranteed'].indexOf(status?.qosClass ?? 'BestEffort');
}
