/** The exponential backoff for restarting a process that exited. */
export const restartBackoff = { baseMs: 100, maxMs: 10_000 } as const;
/** The backoff resets after a process has run this long. */
export const restartResetMs = 10_000;
/** SIGKILL follows SIGTERM after this long; longer than a daemon's own shutdown grace. */
export const stopGraceMs = 16_000;
/** How long to wait for a stage to be healthy, so that one broken process cannot block the rest. */
export const stageTimeoutMs = 15_000;
/** The interval between health probes of a starting stage. */
export const stageProbeIntervalMs = 100;
/** The timeout of a health or role probe. */
export const probeTimeoutMs = 2_000;
export const monitorTimes = {
  /** The interval between checks of the processes. */
  periodMs: 10_000,
  /** The interval between checks while a process fails. */
  retryMs: 3_000,
  /** A process that has failed for this long is a problem, unless it is within `startMs` of its start. */
  failingMs: 14_000,
  startMs: 60_000,
  /** The interval between health probes of a sleeping process that has passed one. */
  idleProbeMs: 180_000,
  /** A process with this many exits within `exitsWithinMs` is a problem, until it has run for `stableMs`. */
  exits: 3,
  exitsWithinMs: 90_000,
  stableMs: 30_000,
} as const;
/** A kubelet gets this long, beyond its pods' grace periods, to terminate them. */
export const terminationSlackMs = 30_000;
/** The longest that new connections wait for a process that replaces its predecessor. */
export const holdMsMax = 60_000;
/** How long a predecessor gets to read the requests of its last connections, because it closes those that sent none. */
export const holdSettleMs = 500;
export const logCheckMs = 5_000;
/** A larger log file is rotated to `.1`. */
export const logBytesMax = 16 * 1_024 * 1_024;
/** Replaced data of the store stays for this long, and its newest copies stay for good. */
export const replacedData = { keptMs: 30 * 86_400_000, keptCopies: 2 } as const;
export const pruneIntervalMs = 6 * 3_600_000;

/**
 * How many times a control request is sent if its connection is reset, as by a killed supervisor.
 */
export const controlAttemptsMax = 5;

/** The poll interval while waiting for nsenter to fork its child. */
export const childPollMs = 1;

/** The certificate check interval: short enough to renew one-day certificates in time. */
export const renewalCheckMs = 3_600_000;
/** The retry delay after a failed renewal, as when the cluster is not up yet. */
export const renewalRetryMs = 30_000;

/** The intervals between a Compose host's health probes. They are short enough to reuse the connections. */
export const hostProbeIntervalsMs = { starting: 300, running: 3_000 } as const;
/** The interval at which a starting Compose node checks whether the API is up. */
export const apiProbeIntervalMs = 300;
/**
 * Timeouts for requests to another host's supervisor. `connectToSpare` is short, because optional (spare)
 * nodes are usually not running, so every listing waits that long.
 */
export const peerTimeoutsMs = { connect: 1_500, connectToSpare: 500, list: 15_000, action: 2 * stopGraceMs } as const;
export const kernelLimitChecks = {
  periodMs: 30_000,
  /** Trying inotify takes a process, so it is rare while nothing fails. */
  trialPeriodMs: 300_000,
  trialTimeoutMs: 20_000,
  /**
   * A limit counts as reached once this share of it is in use. A process that hits a limit fails and frees its part, so a sample
   * rarely shows the limit fully used.
   */
  fullShare: 0.9,
} as const;
