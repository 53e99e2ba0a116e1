import { durationMs, type Job, type Persisted, type Pod } from '@flotilla/api';
import { podCondition } from '@flotilla/controller-kit';
import { sidecarStatuses } from '../../shared/pods/sidecars.js';

/** A job's pod carries it until it is counted, so that none is counted twice or not at all. */
export const trackingFinalizer = 'batch.kubernetes.io/job-tracking';
export const indexName = 'batch.kubernetes.io/job-completion-index';
export const failureCountAnnotation = 'batch.kubernetes.io/job-index-failure-count';
export const ignoredFailureCountAnnotation = 'batch.kubernetes.io/job-index-ignored-failure-count';

export function isManagedExternally({ spec }: Job): boolean {
  return spec.managedBy !== undefined && spec.managedBy !== 'kubernetes.io/job-controller';
}

export function isIndexed({ spec }: Job): boolean {
  return spec.completionMode === 'Indexed';
}

/** Whether a pod that is being deleted is replaced only once it has ended. */
export function replacesOnlyFailed({ spec }: Job): boolean {
  return spec.podReplacementPolicy === 'Failed' || spec.podFailurePolicy !== undefined;
}

export function isTracked({ metadata }: Pod): boolean {
  return metadata.finalizers?.includes(trackingFinalizer) === true;
}

/** Which of the job's completions the pod is for; undefined when it does not say, or there is none of that number. */
export function completionIndexOf({ metadata }: Pod, { spec }: Job): number | undefined {
  const text = metadata.annotations?.[indexName];
  const index = text !== undefined && /^\d+$/.test(text) ? Number(text) : Infinity;
  return index < (spec.completions ?? 0) ? index : undefined;
}

/** A pod that is deleted before it could end counts as failed, unless the job waits for its end. */
export function hasFailed(pod: Pod, job: Job): boolean {
  if (pod.status?.phase === 'Failed') return true;
  return !replacesOnlyFailed(job) && pod.metadata.deletionTimestamp !== undefined && pod.status?.phase !== 'Succeeded';
}

/** When a pod ended, as far as can be told: by its containers, by its readiness, by its deletion. */
export function endedMs(pod: Persisted<Pod>): number {
  const { metadata, status } = pod;
  const containers = [...(status?.containerStatuses ?? []), ...sidecarStatuses(pod)];
  const ends = containers.map(({ state }) => Date.parse(state?.terminated?.finishedAt ?? ''));
  if (ends.length > 0 && ends.every((end) => !Number.isNaN(end))) return Math.max(...ends);
  const ready = podCondition(pod, 'Ready');
  const unreadyMs = ready?.status === 'False' ? Date.parse(ready.lastTransitionTime ?? '') : Number.NaN;
  if (!Number.isNaN(unreadyMs)) return unreadyMs;
  const deletedMs = Date.parse(metadata.deletionTimestamp ?? '') - durationMs(metadata.deletionGracePeriodSeconds ?? 0);
  return Number.isNaN(deletedMs) ? Date.parse(metadata.creationTimestamp) : deletedMs;
}

/** How often pods of its index had failed before this one; `ignored` are those that the job's policy does not count. */
export function earlierFailures({ metadata }: Pod): { readonly counted: number; readonly ignored: number } {
  const read = (name: string) => {
    const text = metadata.annotations?.[name] ?? '';
    return /^\d{1,9}$/.test(text) ? Number(text) : 0;
  };
  return { counted: read(failureCountAnnotation), ignored: read(ignoredFailureCountAnnotation) };
}
