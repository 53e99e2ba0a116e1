/** The limits of the store process, each with its unit and rationale. */

/** Maximum size of a client request: etcd's default for `--max-request-bytes` (1.5 MiB). */
export const requestBytesMax = 1_572_864;
/**
 * Upper bound of `--max-request-bytes`. Larger requests slow down all clients on every member (etcd
 * warns above 10 MiB).
 */
export const requestBytesCeiling = 10_485_760;
/** Allowance for the encoding overhead of a request in the log (also 512 KiB in etcd). */
export const requestOverheadBytesMax = 524_288;
/** Maximum size of the entries in one append message. A larger entry is sent on its own. */
export const appendBytesMax = 1_048_576;
/**
 * Unacknowledged appends per follower: enough to saturate a LAN, while bounding memory on a slow
 * link.
 */
export const inflightMessagesMax = 256;
export const inflightBytesMax = 16_777_216;
/**
 * Maximum size of a leader's uncommitted proposals; beyond it, clients must back off. Lower on a
 * small disk (`disk-budget.ts`).
 */
export const uncommittedBytesMax = 67_108_864;
/** Maximum size of the entries applied per Ready, so that heartbeats are not delayed. */
export const committedBytesMax = 4_194_304;
/** Maximum number of pending proposals and reads on one member. */
export const pendingProposalsMax = 10_000;
export const pendingReadsMax = 50_000;

/**
 * Entries retained after log compaction, so that a briefly disconnected follower needs no snapshot
 * (etcd keeps 5,000).
 */
export const catchUpEntries = 5_000;
/**
 * The Raft log is compacted early at this WAL size, regardless of the entry count, because it is
 * also held in memory. A small disk or quota lowers the limit (`disk-budget.ts`), down to a floor
 * that fits several of the largest requests.
 */
export const logBytesCeiling = 134_217_728;
export const logBytesFloor = 16_777_216;
/**
 * Number of segments in a full WAL. Only whole segments can be deleted, and creating one costs two
 * syncs.
 */
export const segmentsInLog = 8;
/** Maximum size of the reusable buffer for encoding WAL records. It is larger than a typical batch under load. */
export const recordBytesKept = 1_048_576;

/** Applied state is flushed to the database when it reaches this size or this age. */
export const flushBytes = 4_194_304;
export const flushDelayMs = 500;
/** It is also flushed at this many changes: a compaction's deletions have few bytes, but each takes microseconds to hand over. */
export const flushChanges = 8_192;

/**
 * Size and entry limits of a page read from the database. A thread pool round trip costs as much as
 * reading about 30 KiB, and scanning 1 MiB blocks the event loop for about 5 ms.
 */
export const pageBytes = 1_048_576;
export const pageEntriesMax = 4_096;

/**
 * Applying pauses at this much unflushed state until a flush completes. Lower on a small disk
 * (`disk-budget.ts`).
 */
export const unflushedBytesCeiling = 67_108_864;
/**
 * Size of the ballast file that is deleted to free space when the disk is full. The NOSPACE alarm and the
 * rest of the current batch need little of it; most is for reopening LevelDB, which writes its memtables out
 * as tables.
 */
export const reserveFileBytes = 16_777_216;
/**
 * Free space required to reopen LevelDB after a failed write: it writes out up to two memtables of 4 MiB
 * each. This is less than `reserveFileBytes`, because the WAL uses part of the freed reserve first.
 */
export const reopenBytesMin = 10_485_760;
/**
 * The largest share of a disk that the WAL's reserve takes, and the part of it that is left when NOSPACE is raised. While it is
 * in use, it is checked after every `checkBytes`, so that the alarm still fits.
 */
export const logReserve = { diskFraction: 1 / 16, keptFraction: 1 / 8, checkBytes: 65_536 } as const;
/** Pause between attempts to write to a full disk. */
export const diskFullRetryMs = 1_000;
/** A synced write that takes longer is logged as slow (etcd's threshold). */
export const slowDiskMs = 1_000;

/** Maximum size of one peer's send queue. Beyond it messages are dropped, and Raft resends them. */
export const peerQueueBytesMax = 67_108_864;
/** Target size of a batch of messages to a peer. */
export const peerBatchBytesTarget = 1_048_576;
export const peerFrameBytesMax = 16_777_216;
export const snapshotChunkBytes = 262_144;
/** Chunk size for streaming a snapshot to a client and for snapshot file I/O. */
export const snapshotBlobBytes = 65_536;
/**
 * Minimum interval of scheduled snapshots. With less they would run back to back, and file names
 * have a resolution of one second.
 */
export const snapshotIntervalMsMin = 1_000;
/**
 * Members take turns at scheduled snapshots within a cycle of at most `cycleMsMax`, which is also the longest that one is
 * postponed. A turn is short enough for seven members. An interval below `intervalMsMin` leaves no time for turns.
 */
export const snapshotTurns = { cycleMsMax: 600_000, turnShare: 1 / 16, intervalMsMin: 60_000 } as const;
/** A snapshot file is synced in parts of this size, because a sync of the WAL on the same disk may wait for it. */
export const snapshotSyncBytes = 8_388_608;
/** Retry delay after a failed scheduled snapshot, unless the schedule's interval is shorter. */
export const snapshotRetryMs = 60_000;
/** Peer ping interval and timeout. Detects host and network failures that TCP has not noticed. */
export const peerPingMs = 3_000;
/** The least data and time between two receipts for a peer's data. Heartbeats alone are too small to earn them steadily. */
export const peerReceipts = { bytes: 8_192, gapMs: 100 } as const;
/** Timeout of a peer connection attempt, and the backoff between attempts. */
export const dialTimeoutMs = 2_000;
export const dialBackoff = { baseMs: 50, maxMs: 1_000 } as const;
/** A snapshot transfer fails after this long without progress. */
export const snapshotStallMs = 30_000;

/**
 * Retry interval of a ReadIndex request, since the request or response may be lost with a
 * connection.
 */
export const readRetryMs = 500;
/** An entry that takes longer to apply than this is slow: etcd's threshold. */
export const slowApplyMs = 100;
/** Base of the request timeout; twice the election timeout is added, as in etcd. */
export const requestTimeoutMs = 5_000;
/** Interval between checks of the database size and the free disk space. */
export const databaseBytesPeriodMs = 10_000;
/**
 * Free disk space is checked ahead of schedule once WAL writes since the last check reach this fraction of
 * the free space. The fraction is small because each WAL byte is written again to LevelDB's log, to a table
 * and, on compaction, to a merged table.
 */
export const spaceCheckFraction = 1 / 8;
/** Minimum number of bytes written to the WAL before free disk space is checked ahead of schedule. */
export const spaceCheckBytesMin = 1_048_576;
/**
 * Upper and lower bounds of the free space threshold for the NOSPACE alarm. The remaining space must fit the
 * alarm, the log entries of the commands that free space, and the tables written by the resulting compaction.
 */
export const freeBytesCeiling = 67_108_864;
export const freeBytesFloor = 33_554_432;
/**
 * A NOSPACE alarm for low disk space is disarmed once free space reaches this multiple of its threshold, so
 * that it does not flap.
 */
export const freeAgainFactor = 1.5;
/** Retry delay for disarming the NOSPACE alarm. */
export const alarmRetryMs = 500;
/** Compaction interval of `--auto-compaction-mode=revision` (5 minutes, as in etcd). */
export const revisionCompactionPeriodMs = 300_000;
/** Periodic compactions per retention period (10, as in etcd). */
export const autoCompactionPeriodsPerRetention = 10;

/**
 * The interval at which a member advances its timeline and tells its peers. They notice a disk that goes back by more
 * than this. Each step costs two small synced writes.
 */
export const timelineStepMs = 5_000;
/** The number of runs in a timeline. The timelines of seven members must fit into Node.js's 16 KiB of headers. */
export const timelineRunsMax = 16;
/** How long an emptied member waits for a quorum before it exits with an error, and the interval of its attempts. */
export const replaceWaitMs = 15_000;
export const replaceRetryMs = 250;
/** The default interval at which a member with `--auto-replace` compares its hash. Hashing reads all data. */
export const selfCheckMs = 900_000;
/** The backoff of a hash comparison that reached no verdict, as while a peer is down or has not compacted yet. */
export const selfCheckBackoff = { baseMs: 1_000, maxMs: selfCheckMs } as const;
/** The rounds whose hash a member keeps: more than can be in progress if each of seven members starts one. */
export const hashRoundsKept = 16;
/** The request for a peer's hash times out if the peer hashes more slowly than this (5 MB/s), a small part of the usual speed. */
export const hashBytesPerMsMin = 5_000;

/** How long a removed member keeps running to finish in-flight requests, as in etcd. */
export const removedDelayMs = 1_000;

/** The limits of `--auto-reclaim`. */
export const reclaim = {
  /** The reserve beyond the quota, as a share of it. With the default quota, a fifth of it marks half a million objects as deleted. */
  reserveShare: 1 / 8,
  /** The 40 % of this that pods may use hold a request of the default maximum size. */
  reserveBytesMin: 4 * 2 ** 20,
  /** Writes wait for the compaction once history is this many times its budget. Below 2, history stays within the quota. */
  waitFactor: 1.5,
  /** History's budget under the NOSPACE alarm, and the least amount that is worth a defragmentation. */
  alarmBytes: 16 * 2 ** 20,
  /** How often a member checks without a write of its own. A check that finds nothing compares two numbers. */
  periodMs: 2_000,
  /** Listing the largest directories visits every key, so it starts only just below the share at which `flotilla why` warns. */
  listFromShare: 0.75,
  /** Keeps that list below a megabyte. */
  directoriesMax: 5_000,
};

/**
 * A disk is reported as slow if writes were overdue for `overdueMsMin` within `windowMs`, which a short stall does not reach.
 * An idle store writes only about every 10 s, so `streakMin` overdue writes in a row suffice too.
 * A sample that is over `lateMsMax` late shows that the process itself was not running.
 */
export const slowDiskReport = { sampleMs: 250, lateMsMax: 50, overdueMsMin: 10_000, streakMin: 5, windowMs: 60_000 };
