import type { Pod } from '@flotilla/api';

/** From this priority on a pod belongs to the cluster itself. */
export const criticalPriority = 2_000_000_000;

/** Pods that stay whatever the node is short of: the cluster's own, and those that this machine's files describe. */
export function isCritical(pod: Pod): boolean {
  return isStatic(pod) || (pod.spec.priority ?? 0) >= criticalPriority;
}

function isStatic({ metadata }: Pod): boolean {
  return metadata.annotations?.['kubernetes.io/config.source'] === 'file';
}
