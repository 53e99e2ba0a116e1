import {
  absoluteAmount,
  type PressureCondition,
  type Signal,
  signals,
  type Threshold,
} from '../configuration/eviction-thresholds.ts';
import { approachingChecks } from '../limits.ts';

/** The available amount and the capacity of one eviction signal. */
export interface Observation {
  readonly available: number;
  readonly capacity: number;
}

export type Observations = ReadonlyMap<Signal, Observation>;

/** State carried between eviction checks. Times are from the monotonic clock. */
export interface PressureState {
  /** Since when each threshold has been met. */
  readonly metSince: ReadonlyMap<Threshold, number>;
  /** Thresholds past their grace period. They stay met until the minimum reclaim is reached. */
  readonly acting: ReadonlySet<Threshold>;
  /** When a threshold of each condition was last met. */
  readonly seenAt: ReadonlyMap<PressureCondition, number>;
}

export const noPressure: PressureState = { metSince: new Map(), acting: new Set(), seenAt: new Map() };

export interface Pressure {
  readonly state: PressureState;
  /**
   * Node conditions to report. They outlast the pressure by the transition period, so that pods are
   * not scheduled and evicted in a loop.
   */
  readonly conditions: ReadonlySet<PressureCondition>;
  /** The threshold to reclaim resources for now. Memory takes precedence. */
  readonly act: Threshold | undefined;
}

/** Evaluates the thresholds against the observed signals. */
export function evaluateThresholds(
  thresholds: readonly Threshold[],
  observations: Observations,
  before: PressureState,
  { nowMs, transitionMs }: { readonly nowMs: number; readonly transitionMs: number },
): Pressure {
  const met = thresholds.filter((threshold) => isMet(threshold, observations, before.acting.has(threshold)));
  const metSince = new Map(met.map((threshold) => [threshold, before.metSince.get(threshold) ?? nowMs]));
  const seenAt = new Map(before.seenAt);
  for (const { signal } of met) seenAt.set(signals[signal].condition, nowMs);
  for (const [condition, atMs] of seenAt) if (nowMs - atMs >= transitionMs && atMs !== nowMs) seenAt.delete(condition);
  const acting = met.filter((threshold) => nowMs - (metSince.get(threshold) ?? nowMs) >= threshold.graceMs);
  return {
    state: { metSince, acting: new Set(acting), seenAt },
    conditions: new Set(seenAt.keys()),
    act: acting.find(({ signal }) => signals[signal].resource === 'memory') ?? acting[0],
  };
}

/** Whether no threshold is met any more, including its minimum reclaim. */
export function isRelieved(thresholds: readonly Threshold[], observations: Observations): boolean {
  return !thresholds.some((threshold) => isMet(threshold, observations, true));
}

/** The memory that pods can still take before a threshold is met, or before none is left. */
export function spareMemoryBytes(thresholds: readonly Threshold[], observations: Observations): number {
  const spares = [...observations]
    .filter(([signal]) => signals[signal].resource === 'memory')
    .map(([signal, { available, capacity }]) => {
      const floors = thresholds.filter((one) => one.signal === signal).map(({ least }) => absoluteAmount(least, capacity));
      return available - Math.max(0, ...floors);
    });
  return Math.min(...spares);
}

export function isMet({ signal, least, minimumReclaim }: Threshold, observations: Observations, withReclaim: boolean): boolean {
  const seen = observations.get(signal);
  if (seen === undefined) return false; // the signal is unavailable on this node
  const margin = withReclaim && minimumReclaim !== undefined ? absoluteAmount(minimumReclaim, seen.capacity) : 0;
  return seen.available < absoluteAmount(least, seen.capacity) + margin;
}

/** Whether a threshold is not met yet, but would be within a few checks at the rate since the last one. */
export function isApproaching({ signal, least }: Threshold, before: Observations, now: Observations): boolean {
  const seen = now.get(signal);
  if (seen === undefined) return false;
  const spare = seen.available - absoluteAmount(least, seen.capacity);
  const lost = (before.get(signal)?.available ?? 0) - seen.available;
  return spare >= 0 && spare < approachingChecks * lost;
}
