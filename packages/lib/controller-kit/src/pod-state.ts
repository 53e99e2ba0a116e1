import { type Pod, type PodCondition, podIsTerminal } from '@flotilla/api';

type PodState = Pick<Pod, 'metadata' | 'status'>;

/** Whether the pod counts as a replica: it is neither terminal nor being deleted. */
export function podIsActive(pod: PodState): boolean {
  return !podIsTerminal(pod) && pod.metadata.deletionTimestamp === undefined;
}

export function podCondition(pod: PodState, type: string): PodCondition | undefined {
  return pod.status?.conditions?.find((condition) => condition.type === type);
}

export function podIsReady(pod: PodState): boolean {
  return podCondition(pod, 'Ready')?.status === 'True';
}

/** Whether the pod has been Ready for at least `minReadySeconds`. */
export function podIsAvailable(pod: PodState, minReadySeconds: number, nowMs: number): boolean {
  return podIsReady(pod) && msUntilAvailable(pod, minReadySeconds, nowMs) === 0;
}

/**
 * @returns milliseconds until a ready pod is available, 0 if it is, undefined if it is not ready
 */
export function msUntilAvailable(pod: PodState, minReadySeconds: number, nowMs: number): number | undefined {
  const ready = podCondition(pod, 'Ready');
  if (ready?.status !== 'True') return undefined;
  if (minReadySeconds === 0) return 0;
  const sinceMs = Date.parse(ready.lastTransitionTime ?? '');
  return Number.isNaN(sinceMs) ? minReadySeconds * 1_000 : Math.max(0, sinceMs + minReadySeconds * 1_000 - nowMs);
}
