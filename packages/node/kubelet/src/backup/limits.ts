/** A transfer whose peer makes no progress for this long is aborted, and its pods resume. */
export const transferStallMs = 60_000;
/** The same limit for a copy that no pod waits for, and for a volume that yields no data. */
export const harmlessStallMs = 15 * 60_000;
export const heartbeatMs = 2_000;
/** How often a copy that makes no progress checks that its volumes respond. */
export const volumeProbeMs = 5 * heartbeatMs;
export const defaultHookTimeout = '5m';
/** How long after SIGSTOP a thread in uninterruptible sleep counts as stopped. It cannot run any more user code. */
export const stopWaitMs = 5_000;
export const pauseTimeoutMs = 30_000;
export const pausePollMs = 10;
/** How long a request waits for a restored volume to be synced, before the client must ask again. */
export const commitWaitMs = 20_000;
export const errorTextMax = 1_000;
/** How many left-out or changed files of a volume are named, and how long each message may be. */
export const messagesMax = 20;
export const messageCharsMax = 300;
/** The longest path that a system call takes: PATH_MAX without the terminating NUL. */
export const pathBytesMax = 4_095;
/**
 * A file that changed more recently than this could change again and keep its timestamp. It exceeds the coarsest
 * resolution of the file systems whose timestamps are trusted, which is one second.
 */
export const settleMs = 2_000;
/** Less than this is copied during the pause, where it takes some tens of milliseconds. */
export const precopyMin = { bytes: 16 * 2 ** 20, files: 500 } as const;
export const precopyPassesMax = 4;
/** The most that a `brief-pause` leaves to be copied during the pause: a few seconds on a slow disk. */
export const briefPauseMax = { bytes: 256 * 2 ** 20, files: 10_000 } as const;
/** find gives up if a deep directory moves while it is inside. */
export const listingAttemptsMax = 3;
/** How often the volume of a running pod is copied, until a copy has every file. Pooled files are not copied again. */
export const captureAttemptsMax = 6;
/** How often a volume whose directories keep changing is listed to check a copy. Beyond `min`, the listed entries limit the cost. */
export const checkListings = { min: 3, max: 12, entries: 200_000 } as const;
/** What one run of `cp` copies, unless a single file is larger. Each file needs a descriptor. */
export const copyBatchMax = { bytes: 2 ** 30, files: 128 } as const;
/** Files with longer paths are left to tar, so that a copy's absolute path stays within `pathBytesMax`. */
export const pooledPathBytesMax = 2_048;
/** How much of an archive is extracted between two checks of the disk. Each 512 bytes can take an inode and a block. */
export const roomCheckBytes = 128 * 1_024;
export const roomPollMs = 250;
