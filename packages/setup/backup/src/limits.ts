/** The size of an archive member. One is held in memory while it is written. */
export const partBytes = 16 * 2 ** 20;
/** The size of each request of a volume upload, small enough to finish within the API server's 60 s timeout. */
export const uploadChunkBytes = 2 * 2 ** 20;
/** The size of each write to the destination, small enough to show progress on a slow link. */
export const writeBytes = 128 * 1_024;
export const fileReadBytes = 2 ** 20;
/** How much is written to a control plane's disk between two checks of its free space. */
export const roomCheckBytes = 2 ** 20;
/** How much is sent to a node that does not check its own disk, between two checks from here. */
export const remoteRoomCheckBytes = 64 * 2 ** 20;
/** How long a failed upload waits for the kubelet to delete it. */
export const cancelUploadMs = 10_000;
/** The part of a disk that never holds a share's data during a restore. */
export const optionalDataFreeShare = 0.15;
/** How long the restore of a namespace waits for a pod to mount a claim that gets data. */
export const mountWaitMs = 3 * 60_000;
export const pageItems = 100;
/** The pages that a backup reads. `itemsMax` is low, because large objects can follow small ones without notice. */
export const exportPage = { bytes: 2 * 2 ** 20, itemsFirst: 4, itemsMax: 32 } as const;
/** The size limits of one store transaction during a restore, within etcd's defaults of 128 operations and 1.5 MiB. */
export const importBatch = { keys: 100, bytes: 512 * 1_024 } as const;
/**
 * A volume download fails after this long without data. The kubelet sends heartbeats, so such a gap means
 * that it is unreachable.
 */
export const nodeSilenceMs = 60_000;
/** How often a kubelet is told that the destination makes progress. It gives up after a minute. */
export const renewCopyMs = 10_000;
export const noteBytesMax = 64 * 1_024;
export const discoveryTimeoutMs = 60_000;
export const nodePollMs = 2_000;
export const uploadRetryMs = 30_000;
/** A failed scheduled backup is retried after this, unless the next one is due earlier. */
export const scheduleRetryMs = 3_600_000;
export const scheduleIntervalMsMin = 60_000;
export const defaultRetention = { everyMs: 24 * 3_600_000, keep: 7 } as const;
/** A backup that starts up to this much later than those after it, as after a takeover, still expires on its own turn. */
export const startJitter = { msMax: 2 * 60_000, intervalShareMax: 0.25 } as const;
/** How a backup waits for a store or an API server that has stopped responding. */
export const outageWait = { pollMs: 3_000, timeoutMs: 2 * 60_000 } as const;
/** The lock under which a repository is created or a schedule is set. It expires once a waiter has seen no renewal for so long. */
export const setupLock = { pollMs: 500, renewMs: 5_000, expiryMs: 45_000 } as const;
export const attemptPollMs = 1_000;
/** Another control plane creates a backup once its owner is this late. It exceeds the supervisor's polling interval. */
export const takeoverDelayMs = 30_000;
export const scheduleLeaseMs = 60_000;
export const errorTextMax = 2_000;

/**
 * How long restic may move no data. Recent versions retry a request for 15 minutes, which carries a transfer
 * through an outage, but is too long to wait for a wrong address.
 */
export const resticStallMs = { opening: 60_000, transfer: 16 * 60_000 } as const;
/** Fewer bytes are no progress, because restic also sends some while it retries an unreachable server. */
export const resticProgressBytes = 16 * 1_024;
export const resticPollMs = 5_000;
/** How long restic gets to remove its lock after SIGINT. */
export const resticStopMs = 15_000;
/** The age at which restic takes any lock for stale. */
export const staleLockMs = 30 * 60_000;
/** A lock that postpones the deletion of old backups is an error only after this long, so that a lost machine's lock is not. */
export const lockedRetentionMsMax = staleLockMs + 5 * 60_000;
/** The limit for finding out whether a location has a repository. */
export const presenceTimeoutMs = 30_000;
/** A page of an S3 listing has at most 1,000 keys of 1 KiB. */
export const bucketResponseBytesMax = 8 * 2 ** 20;
export const lockRetry = { baseMs: 2_000, maxMs: 60_000 } as const;
/** How long a restore waits for an exclusive lock, whose holder may be the machine that was lost. */
export const readLockWaitMs = 20_000;
/** The age at which a result without an archive is deleted. */
export const orphanedResultMs = 24 * 3_600_000;
/** How many of each kind of object the report of a restored snapshot names. */
export const namesListedMax = 10;
/** A time that is further in the future than this comes from a wrong clock. */
export const clockSkewMs = 5 * 60_000;
/** How `backup schedule` waits for the checks of the other control planes, whose supervisors poll every 30 s. */
export const checksWait = { pollMs: 1_000, timeoutMs: 50_000 } as const;
/**
 * The quota of a restored store is raised if the backup fills more than `fullShare` of it. `defaultBytes` is the default of
 * Flotilla's store and of etcd. `spareBytes` holds the new machines' objects even if the quota is tiny.
 */
export const restoredQuota = { defaultBytes: 2 * 2 ** 30, fullShare: 0.9, spareBytes: 4 * 2 ** 20 } as const;
/** How often a restore repeats a write that conflicts with a controller's. */
export const writeAttemptsMax = 20;
/** A retained volume is recognized by the backups from before this many restores of its claim. */
export const claimHistoryMax = 20;
/** How much later than its manifest restic may date a backup. Early releases did not wait for restic to start. */
export const snapshotTimeLagMs = 1_000;
