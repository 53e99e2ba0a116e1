import { type Persisted, type Pod, parseQuantity, type V2HorizontalPodAutoscalerBehavior } from '@flotilla/api';
import { podCondition, podIsReady } from '@flotilla/controller-kit';
import type { AutoscalingSettings } from './settings.js';

/** A pod's usage in milli-units, averaged over the window that ends at `atMs`. */
export interface Sample {
  readonly milli: number;
  readonly atMs: number;
  readonly windowMs: number;
}

/** Values in milli-units, by pod name. */
export type PodValues = ReadonlyMap<string, number>;

/** Pods grouped by whether their metrics are usable. */
export interface GroupedPods {
  /** The metric values of ready pods. */
  readonly values: PodValues;
  readonly unready: readonly string[];
  /** Pods without metrics. */
  readonly missing: readonly string[];
}

/** Groups pods into ready, unready and missing. Failed and terminating pods are ignored. */
export function groupPods(
  pods: readonly Persisted<Pod>[],
  samples: ReadonlyMap<string, Sample>,
  ofCpu: boolean,
  settings: AutoscalingSettings,
  nowMs: number,
): GroupedPods {
  const values = new Map<string, number>();
  const unready: string[] = [];
  const missing: string[] = [];
  for (const pod of pods) {
    const { name, deletionTimestamp } = pod.metadata;
    if (deletionTimestamp !== undefined || pod.status?.phase === 'Failed') continue;
    const sample = samples.get(name);
    if (pod.status?.phase === 'Pending') unready.push(name);
    else if (sample === undefined) missing.push(name);
    else if (ofCpu && isStarting(pod, sample, settings, nowMs)) unready.push(name);
    else values.set(name, sample.milli);
  }
  return { values, unready, missing };
}

/** Whether a CPU sample may include the pod's startup, which does not reflect its load. */
function isStarting(pod: Pod, { atMs, windowMs }: Sample, settings: AutoscalingSettings, nowMs: number): boolean {
  const ready = podCondition(pod, 'Ready');
  const startedMs = Date.parse(pod.status?.startTime ?? '');
  if (ready === undefined || Number.isNaN(startedMs)) return true;
  const changedMs = Date.parse(ready.lastTransitionTime ?? '') || 0;
  if (startedMs + settings.cpuInitializationMs > nowMs) return ready.status === 'False' || atMs < changedMs + windowMs;
  return ready.status === 'False' && startedMs + settings.initialReadinessDelayMs > changedMs;
}

/** How far usage may be above and below the target without scaling: 0.1 is 10 %. */
export interface Tolerance {
  readonly scaleUp: number;
  readonly scaleDown: number;
}

/**
 * Returns the autoscaler's scale-up and scale-down tolerances.
 * @param byDefault the tolerance for a direction in which `behavior` sets none
 */
export function toleranceOf(behavior: V2HorizontalPodAutoscalerBehavior | undefined, byDefault: number): Tolerance {
  const share = (quantity: string | undefined) =>
    quantity === undefined ? byDefault : Number(parseQuantity(quantity).nano) / 1e9;
  return { scaleUp: share(behavior?.scaleUp?.tolerance), scaleDown: share(behavior?.scaleDown?.tolerance) };
}

export interface Usage {
  /** The ratio of usage to target. Above 1, more replicas are needed. */
  ratioOf(values: PodValues): number;
  /** The value assumed for a pod without metrics during a scale-down. */
  assumed(pod: string): number;
}

/**
 * Computes the desired replicas. Pods without usable metrics get values that dampen the change. If
 * that reverses its direction or brings it within the tolerance, the replicas stay unchanged.
 */
export function replicasFor(
  current: number,
  { values, unready, missing }: GroupedPods,
  { ratioOf, assumed }: Usage,
  tolerance: Tolerance,
): number {
  const ratio = ratioOf(values);
  if (ratio === 1) return current;
  const rebalances = unready.length > 0 && ratio > 1;
  if (!rebalances && missing.length === 0) return isClose(ratio, tolerance) ? current : roundUp(ratio * values.size);
  const all = new Map(values);
  for (const pod of missing) all.set(pod, ratio < 1 ? assumed(pod) : 0);
  if (rebalances) for (const pod of unready) all.set(pod, 0);
  const next = ratioOf(all);
  if (isClose(next, tolerance) || (ratio < 1 && next > 1) || (ratio > 1 && next < 1)) return current;
  const replicas = roundUp(next * all.size);
  return (next < 1 && replicas > current) || (next > 1 && replicas < current) ? current : replicas;
}

/** The desired replicas for an object or external metric with a Value target. */
export function replicasForRatio(current: number, ratio: number, pods: readonly Persisted<Pod>[], tolerance: Tolerance): number {
  if (current === 0) return roundUp(ratio);
  return isClose(ratio, tolerance) ? current : roundUp(ratio * pods.filter(isRunningAndReady).length);
}

/** The desired replicas for an object or external metric with an AverageValue target. */
export function replicasForShare(current: number, total: number, share: number, tolerance: Tolerance): number {
  return current > 0 && isClose(total / (share * current), tolerance) ? current : roundUp(total / share);
}

function isRunningAndReady(pod: Pod): boolean {
  return pod.status?.phase === 'Running' && podIsReady(pod);
}

function isClose(ratio: number, tolerance: Tolerance): boolean {
  return ratio >= 1 - tolerance.scaleDown && ratio <= 1 + tolerance.scaleUp;
}

/** Rounds up, ignoring the floating-point error that can put a product just above an integer. */
function roundUp(number: number): number {
  return Math.ceil(Number(number.toFixed(9)));
}
