import type { V2HorizontalPodAutoscalerSpec, V2HPAScalingRules } from '@flotilla/api';

interface HistoryEntry {
  /** Monotonic time, so that a step of the wall clock does not end a window early. */
  readonly atMs: number;
  /** For a recommendation, the replica count. For a scale event, the change in replicas (negative for a scale-down). */
  readonly pods: number;
}

/** An autoscaler's recent recommendations and scale events, oldest first. */
export interface ScalingHistory {
  readonly recommendations: readonly HistoryEntry[];
  readonly changes: readonly HistoryEntry[];
}

interface ReasonAndMessage {
  readonly reason: string;
  readonly message: string;
}

export interface LimitedChange {
  readonly replicas: number;
  readonly ableToScale: ReasonAndMessage;
  readonly limited: ReasonAndMessage & { readonly status: 'True' | 'False' };
}

/** The longest stabilization window or policy period that `spec.behavior` can set. */
const behaviorWindowMaxMs = 3_600_000;

/** Appends an entry, and drops those that are older than any window. The cluster-wide window has no upper limit. */
export function withEntry(entries: readonly HistoryEntry[], entry: HistoryEntry, clusterWindowMs = 0): readonly HistoryEntry[] {
  const cutoffMs = entry.atMs - Math.max(behaviorWindowMaxMs, clusterWindowMs);
  return [...entries.filter(({ atMs }) => atMs > cutoffMs), entry];
}

const settled: ReasonAndMessage = { reason: 'ReadyForNewScale', message: 'recommended size matches current size' };
const stabilizedMessage = (which: string, other: string) =>
  `recent recommendations were ${which} than current one, applying the ${other} recent recommendation`;

/** Applies stabilization windows, scaling policies and replica limits to a recommendation. */
export function limitChange(
  spec: V2HorizontalPodAutoscalerSpec,
  current: number,
  proposed: number,
  history: ScalingHistory,
  downscaleStabilizationMs: number,
  nowMs: number,
): LimitedChange {
  const { scaleUp, scaleDown } = spec.behavior ?? {};
  const since = (ms: number) => history.recommendations.filter(({ atMs }) => atMs > nowMs - ms).map(({ pods }) => pods);
  const downMs =
    scaleDown?.stabilizationWindowSeconds === undefined ? downscaleStabilizationMs : scaleDown.stabilizationWindowSeconds * 1_000;
  const highest = Math.max(proposed, ...since(downMs));
  const lowest = Math.min(proposed, ...since((scaleUp?.stabilizationWindowSeconds ?? 0) * 1_000));
  const wanted = spec.behavior === undefined ? highest : Math.min(Math.max(current, lowest), highest);
  const stabilized =
    spec.behavior !== undefined && proposed >= current
      ? { reason: 'ScaleUpStabilized', message: stabilizedMessage('lower', 'lowest') }
      : { reason: 'ScaleDownStabilized', message: stabilizedMessage('higher', 'highest') };
  const { replicas, ...limited } = withinLimits(spec, current, wanted, history, nowMs);
  return {
    replicas,
    ableToScale: wanted === proposed ? settled : stabilized,
    limited: { status: replicas === wanted ? 'False' : 'True', ...limited },
  };
}

// A stored autoscaler that was written through autoscaling/v1 may lack the rules of a direction.
const defaultScaleDown: V2HPAScalingRules = { policies: [{ type: 'Percent', value: 100, periodSeconds: 15 }] };
const defaultScaleUp: V2HPAScalingRules = {
  policies: [
    { type: 'Pods', value: 4, periodSeconds: 15 },
    { type: 'Percent', value: 100, periodSeconds: 15 },
  ],
};

function withinLimits(
  { behavior, minReplicas = 1, maxReplicas }: V2HorizontalPodAutoscalerSpec,
  current: number,
  wanted: number,
  { changes }: ScalingHistory,
  nowMs: number,
): ReasonAndMessage & { readonly replicas: number } {
  const tooFast = (way: string) => `the desired replica count is ${way} faster than the maximum scale rate`;
  const upRate =
    behavior === undefined
      ? Math.max(2 * current, 4)
      : Math.max(current, rateLimit(behavior.scaleUp ?? defaultScaleUp, 1, current, changes, nowMs));
  const downRate =
    behavior === undefined
      ? 0
      : Math.min(current, rateLimit(behavior.scaleDown ?? defaultScaleDown, -1, current, changes, nowMs));

  if (wanted > Math.min(maxReplicas, upRate) && (wanted > current || behavior === undefined)) {
    return maxReplicas > upRate
      ? { replicas: upRate, reason: 'ScaleUpLimit', message: tooFast('increasing') }
      : {
          replicas: maxReplicas,
          reason: 'TooManyReplicas',
          message: 'the desired replica count is more than the maximum replica count',
        };
  }

  if (wanted < Math.max(minReplicas, downRate)) {
    return minReplicas < downRate
      ? { replicas: downRate, reason: 'ScaleDownLimit', message: tooFast('decreasing') }
      : {
          replicas: minReplicas,
          reason: 'TooFewReplicas',
          message: 'the desired replica count is less than the minimum replica count',
        };
  }

  return { replicas: wanted, reason: 'DesiredWithinRange', message: 'the desired count is within the acceptable range' };
}

/**
 * The replica count that the policies allow when scaling up (1) or down (-1), relative to the count
 * at the start of each policy's period.
 */
function rateLimit(
  { policies = [], selectPolicy }: V2HPAScalingRules,
  way: 1 | -1,
  current: number,
  changes: readonly HistoryEntry[],
  nowMs: number,
): number {
  if (selectPolicy === 'Disabled') return current;
  const limits = policies.map(({ type, value, periodSeconds }) => {
    const recent = changes.filter(({ atMs }) => atMs > nowMs - periodSeconds * 1_000);
    const before = current - recent.reduce((sum, { pods }) => sum + pods, 0);
    if (type === 'Pods') return before + way * value;
    const share = (before * (100 + way * value)) / 100;
    return way === 1 ? Math.ceil(share) : Math.trunc(share);
  });
  // `Min` selects the smallest change in either direction.
  return (selectPolicy === 'Min') === (way === 1) ? Math.min(...limits) : Math.max(...limits);
}
