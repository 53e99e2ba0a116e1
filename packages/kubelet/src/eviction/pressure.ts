import { absolute, type PressureCondition, type Signal, signals, type Threshold } from '../configuration/eviction-thresholds.js';

/** How much of something is left, and how much there is in all. */
export interface Observation {
  readonly available: number;
  readonly capacity: number;
}

export type Observations = ReadonlyMap<Signal, Observation>;

/** What has to be remembered from one look to the next. All instants are of the monotonic clock. */
export interface PressureState {
  /** Since when there is too little. */
  readonly metSince: ReadonlyMap<Threshold, number>;
  /** Thresholds for which pods are evicted until enough is reclaimed. */
  readonly acting: ReadonlySet<Threshold>;
  /** When there was too little last. */
  readonly seenAt: ReadonlyMap<PressureCondition, number>;
}

export const noPressure: PressureState = { metSince: new Map(), acting: new Set(), seenAt: new Map() };

export interface Pressure {
  readonly state: PressureState;
  /** What the node says of itself: for a while longer than it is so, since pods would be sent back and forth. */
  readonly conditions: ReadonlySet<PressureCondition>;
  /** For what something has to be done now; memory comes first. */
  readonly act: Threshold | undefined;
}

/** Compares what is left with what there has to be. */
export function judge(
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
    act: acting.find(({ signal }) => signal === 'memory.available') ?? acting[0],
  };
}

/** Whether all is well after something was reclaimed, with the margin that was asked for. */
export function isRelieved(thresholds: readonly Threshold[], observations: Observations): boolean {
  return !thresholds.some((threshold) => isMet(threshold, observations, true));
}

function isMet({ signal, least, minimumReclaim }: Threshold, observations: Observations, withReclaim: boolean): boolean {
  const seen = observations.get(signal);
  if (seen === undefined) return false; // this machine does not tell
  const margin = withReclaim && minimumReclaim !== undefined ? absolute(minimumReclaim, seen.capacity) : 0;
  return seen.available < absolute(least, seen.capacity) + margin;
}
