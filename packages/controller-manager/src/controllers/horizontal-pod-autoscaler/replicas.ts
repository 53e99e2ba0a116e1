import type { Persisted, Pod } from '@flotilla/api';
import { podCondition, podIsReady } from '@flotilla/controller-kit';
import type { AutoscalingSettings } from './settings.js';

/** What one pod used, in thousandths, as an average over the time before `atMs`. */
export interface Sample {
  readonly milli: number;
  readonly atMs: number;
  readonly windowMs: number;
}

/** Values in thousandths by the pod's name. */
export type PodValues = ReadonlyMap<string, number>;

/** Pods by what their metrics are good for. */
export interface GroupedPods {
  /** Of ready pods. */
  readonly values: PodValues;
  readonly unready: readonly string[];
  /** Pods of which there are no metrics. */
  readonly missing: readonly string[];
}

/** Pods that have failed or are being deleted count in no way. */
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

/** Starting takes a lot of CPU, which says nothing of the load. */
function isStarting(pod: Pod, { atMs, windowMs }: Sample, settings: AutoscalingSettings, nowMs: number): boolean {
  const ready = podCondition(pod, 'Ready');
  const startedMs = Date.parse(pod.status?.startTime ?? '');
  if (ready === undefined || Number.isNaN(startedMs)) return true;
  const changedMs = Date.parse(ready.lastTransitionTime ?? '') || 0;
  if (startedMs + settings.cpuInitializationMs > nowMs) return ready.status === 'False' || atMs < changedMs + windowMs;
  return ready.status === 'False' && startedMs + settings.initialReadinessDelayMs > changedMs;
}

export interface Usage {
  /** What pods use against what they should; above 1, there are too few. */
  ratioOf(values: PodValues): number;
  /** What a pod without metrics is taken for when there seem to be too many. */
  assumed(pod: string): number;
}

/**
 * How many pods there should be. Pods of which nothing is known are taken for what speaks against a change; when that turns it around, or
 * makes it small, nothing changes.
 */
export function replicasFor(
  current: number,
  { values, unready, missing }: GroupedPods,
  { ratioOf, assumed }: Usage,
  tolerance: number,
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

/** The same for a value that is not of single pods. */
export function replicasForRatio(current: number, ratio: number, pods: readonly Persisted<Pod>[], tolerance: number): number {
  if (current === 0) return roundUp(ratio);
  return isClose(ratio, tolerance) ? current : roundUp(ratio * pods.filter(isRunningAndReady).length);
}

/** For a value that all pods share, each its part. */
export function replicasForShare(current: number, total: number, share: number, tolerance: number): number {
  return current > 0 && isClose(total / (share * current), tolerance) ? current : roundUp(total / share);
}

function isRunningAndReady(pod: Pod): boolean {
  return pod.status?.phase === 'Running' && podIsReady(pod);
}

function isClose(ratio: number, tolerance: number): boolean {
  return ratio >= 1 - tolerance && ratio <= 1 + tolerance;
}

/** Products of floats may lie a trifle above the whole number that they are. */
function roundUp(number: number): number {
  return Math.ceil(Number(number.toFixed(9)));
}
