/** The values of the `--horizontal-pod-autoscaler-…` flags. */
export interface AutoscalingSettings {
  readonly syncPeriodMs: number;
  /** The scale-down stabilization window, unless the autoscaler's `behavior` sets one. */
  readonly downscaleStabilizationMs: number;
  /** How far usage may deviate from the target without scaling, unless `behavior` overrides it. */
  readonly tolerance: number;
  /** For this long after a pod's start, its CPU usage counts only while it is ready. */
  readonly cpuInitializationMs: number;
  /** An unready pod is treated as never having been ready if its Ready condition last changed this soon after it started. */
  readonly initialReadinessDelayMs: number;
}

/** Kubernetes' defaults. */
export const autoscalingDefaults: AutoscalingSettings = {
  syncPeriodMs: 15_000,
  downscaleStabilizationMs: 300_000,
  tolerance: 0.1,
  cpuInitializationMs: 300_000,
  initialReadinessDelayMs: 30_000,
};
