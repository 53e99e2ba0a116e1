/**
 * Maximum operations per transaction branch: etcd's --max-txn-ops default. Keeps each apply short.
 */
export const txnOpsMax = 128;

/**
 * Maximum deletes in a transaction, at all depths together. Keeps each apply short.
 */
export const txnDeletesMax = 60_000;

/** The maximum lease TTL, equal to etcd's MaxLeaseTTL. */
export const leaseTtlSecondsMax = 9_000_000_000;

/**
 * The minimum lease TTL. A lease must outlast a Raft election (1.5 × 1 s, rounded up), or every leader change
 * would expire it.
 */
export const leaseTtlSecondsMin = 2;

/** One slice of the scrubber visits this many keys, and removes this many revisions, at most. It takes a few milliseconds. */
export const scrubKeysPerApply = 2_000;
export const scrubRevisionsPerApply = 2_000;

/**
 * The number of revisions that are replayed to lagging watches before yielding to the event loop. This takes
 * a few milliseconds.
 */
export const catchUpRevisionsPerSlice = 500;

/** The delay before the leader proposes an expiry again, in case the proposal was lost. */
export const leaseExpiryRetryMs = 2_000;

/** The minimum delay of the expiry timer. Expiries closer together than this are batched. */
export const leaseTimerFloorMs = 100;

/**
 * Expiries proposed per timer tick. With `leaseTimerFloorMs` that is 5,000 per second, so that
 * leases that expire together do not flood the log.
 */
export const leaseExpiriesPerTick = 500;

/** The interval between lease checkpoints, as with etcd's --experimental-lease-checkpoint. */
export const leaseCheckpointIntervalMs = 300_000;

/** Leases in one checkpoint command, as in etcd: about a millisecond to apply. */
export const leaseCheckpointsMax = 1_000;

/** The per-put and per-lease overheads that count against the quota: etcd's estimates. */
export const putOverheadBytes = 256;
export const leaseOverheadBytes = 64;

/**
 * Hashing yields to the event loop at the first of these limits, after about 2 ms. A request waits for several slices,
 * and each revision may be a read from the disk.
 */
export const hashSlice = { revisions: 100, bytes: 524_288 } as const;
