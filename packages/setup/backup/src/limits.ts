/** The size of an archive member. One is held in memory while it is written. */
export const partBytes = 16 * 2 ** 20;
/** The size of each request of a volume upload, small enough to finish within the API server's 60 s timeout. */
export const uploadChunkBytes = 2 * 2 ** 20;
export const fileReadBytes = 2 ** 20;
export const pageItems = 100;
/** The size limits of one store transaction during a restore, within etcd's defaults of 128 operations and 1.5 MiB. */
export const importBatch = { keys: 100, bytes: 512 * 1_024 } as const;
/**
 * A volume download fails after this long without data. The kubelet sends heartbeats, so such a gap means
 * that it is unreachable.
 */
export const nodeSilenceMs = 60_000;
export const discoveryTimeoutMs = 60_000;
export const nodePollMs = 2_000;
export const uploadRetryMs = 30_000;
/** A failed scheduled backup is retried after this, unless the next one is due earlier. */
export const scheduleRetryMs = 3_600_000;
export const scheduleIntervalMsMin = 60_000;
export const errorTextMax = 2_000;
