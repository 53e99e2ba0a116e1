import type { CollectionPolicy } from '@flotilla/images';

/** How long containers' logs may grow. */
export interface LogLimits {
  readonly bytesMax: number;
  readonly filesMax: number;
  /** How often they are looked at. */
  readonly everyMs: number;
}

/** What a node keeps in order for its container runtime. */
export interface Housekeeping {
  readonly logs: LogLimits;
  /** When images are deleted that nobody uses. */
  readonly images: CollectionPolicy;
}

/** The defaults of KubeletConfiguration. */
export function defaultHousekeeping(): Housekeeping {
  return {
    logs: { bytesMax: 10 * 1024 * 1024, filesMax: 5, everyMs: 10_000 },
    images: {
      imageGCHighThresholdPercent: 85,
      imageGCLowThresholdPercent: 80,
      imageMinimumGCAgeMs: 120_000,
      imageMaximumGCAgeMs: 0,
    },
  };
}
