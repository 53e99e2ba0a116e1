/** Limits how fast unhealthy nodes get the NoExecute taint that evicts their pods. */
export interface NodeEvictionSettings {
  /** How many nodes per second may get the NoExecute taint in each zone. 0 or less stops evictions. */
  readonly rate: number;
  /** The eviction rate, in nodes per second, for a large zone in which many but not all nodes are unhealthy. */
  readonly secondaryRate: number;
  /** During a partial disruption, a zone with more nodes than this evicts at `secondaryRate`; other zones stop evicting. */
  readonly largeZoneSize: number;
  /**
   * The fraction of a zone's nodes that must be not Ready for it to count as partially disrupted, which slows
   * or stops evictions.
   */
  readonly unhealthyShare: number;
}

/** Kubernetes' defaults. */
export const defaultNodeEviction: NodeEvictionSettings = {
  rate: 0.1,
  secondaryRate: 0.01,
  largeZoneSize: 50,
  unhealthyShare: 0.55,
};

export const defaultGraceMs = 50_000;
/** An operator who sets a longer grace period than this turns off the early handling of lost nodes. */
export const earlyHandlingGraceMsMax = 40_000;
export const defaultStartupGraceMs = 60_000;
