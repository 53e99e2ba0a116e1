import type { Persisted, Pod, Service } from '@flotilla/api';
import { podCondition } from '@flotilla/controller-kit';

/**
 * The time of the pod or Service change that triggered an endpoints write, for measuring latency.
 */
export const triggerAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time';

/** Tracks each Service's trigger time: that of the oldest change since its last sync. */
export class TriggerTimes {
  /** The pods' Ready transition times, by Service key and then by pod name. */
  readonly #seen = new Map<string, ReadonlyMap<string, string>>();

  /**
   * Records a sync of the Service, and returns the value for the last-change-trigger-time annotation.
   * @returns undefined if no pod's Ready condition has changed since the previous sync
   */
  next(key: string, { metadata }: Persisted<Service>, pods: readonly Persisted<Pod>[]): string | undefined {
    const before = this.#seen.get(key);
    const times = new Map(pods.map((pod) => [pod.metadata.name, podCondition(pod, 'Ready')?.lastTransitionTime ?? '']));
    this.#seen.set(key, times);
    if (before === undefined) return metadata.creationTimestamp;
    const [oldest] = [...times].flatMap(([name, time]) => (time > (before.get(name) ?? '') ? [time] : [])).sort();
    return oldest;
  }

  forget(key: string): void {
    this.#seen.delete(key);
  }
}

/** Sets the trigger time annotation, or removes it if `time` is undefined. */
export function withTriggerTime(
  annotations: Readonly<Record<string, string>> | undefined,
  time: string | undefined,
): Readonly<Record<string, string>> {
  const { [triggerAnnotation]: _old, ...others } = annotations ?? {};
  return time === undefined ? others : { ...others, [triggerAnnotation]: time };
}
