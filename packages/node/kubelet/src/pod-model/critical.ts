import type { Pod } from '@flotilla/api';

/** The lowest priority of the system priority classes. */
export const criticalPriority = 2_000_000_000;

const sourceAnnotation = 'kubernetes.io/config.source';

export function isStatic(pod: Pod): boolean {
  return pod.metadata.annotations?.[sourceAnnotation] === 'file';
}

/** Critical pods are never evicted, and may preempt others: static pods and those of a system priority class. */
export function isCritical(pod: Pod): boolean {
  return isStatic(pod) || (pod.spec.priority ?? 0) >= criticalPriority;
}

export function isNodeCritical(pod: Pod): boolean {
  return isCritical(pod) && pod.spec.priorityClassName === 'system-node-critical';
}

/**
 * Sets the pod's config source annotation to `api`, so that it cannot pose as a static pod. Must be applied
 * to every pod from the API.
 */
export function withApiSource(pod: Pod): Pod {
  return { ...pod, metadata: { ...pod.metadata, annotations: { ...pod.metadata.annotations, [sourceAnnotation]: 'api' } } };
}
