/**
 * The kubelet's limits and intervals. Values match Kubernetes unless marked as Flotilla-specific. Each name
 * gives its unit.
 */
export const crashLoopBackoff = { initialMs: 10_000, maxMs: 300_000, resetMs: 600_000 } as const;
/** Docker's, for the pods of Compose services. Only its first delay of 100 ms is left out, since a start takes longer. */
export const composeBackoff = { initialMs: 200, maxMs: 60_000, resetMs: 10_000 } as const;
export const imagePullBackoff = { initialMs: 10_000, maxMs: 300_000 } as const;

/** How long the node's image list is cached, and the maximum names reported per image. */
export const nodeImagesMs = 30_000;
export const nodeImageNamesMax = 5;
export const leaseRenewMs = 10_000;
/** The least time between the starts of a failed Lease renewal and of the next. */
export const leaseRetryMs = 1_000;
/** While a Lease renewal has no response, an additional attempt starts this often, and replaces the previous one. */
export const leaseHedgeMs = 2_000;
/**
 * The timeout of a node heartbeat request. As in Kubernetes it equals the heartbeat interval, so that a
 * request to an unresponsive API server fails before the node is marked unreachable.
 */
export const heartbeatTimeoutMs = 10_000;

/** Exponential backoff for a failed pod sync. Flotilla-specific. */
export const podRetry = { baseMs: 500, maxMs: 10_000 } as const;
/**
 * A pod's first status (`ContainerCreating`) is sent only if starting takes longer than this, usually because
 * of an image pull. Most pods skip that write. Flotilla-specific.
 */
export const slowStartMs = 300;
/** How often a pod's status is refreshed while an image pull or a `postStart` hook is running. Flotilla-specific. */
export const slowStartReportMs = 2_000;
/**
 * How long a pod's status waits for a container that is replaced for a new image. Kubernetes' waits however long that takes, so
 * clients expect the pod to stay Ready. The limit keeps traffic from a pod whose image is still being pulled.
 */
export const replacementReportMs = 3_000;
/** The shortest grace period of a pod's termination, so that `preStop` hooks always start. */
export const terminationGraceMsMin = 1_000;
/** How a deleted pod waits for its Services to stop sending it connections. Flotilla-specific. */
export const trafficDrain = {
  /** How often the Endpoints are read. Each pod of a drained node polls, and one or two reads usually suffice. */
  pollMs: 500,
  /** Ends a request to an API server that is lost, so that there is time for another. */
  requestTimeoutMs: 2_000,
  /** The time for a busy proxy to apply the withdrawal, and for a SYN that was lost just before to be resent after 1 s. */
  marginMs: 2_000,
  /** Bounds the whole wait, so that pods stop even while no controller manager runs. */
  waitMsMax: 10_000,
  /** A stopping node gives up if the API does not respond for this long, which allows for one lost request. */
  apiWaitMs: 5_000,
  /** The rest of the grace period is the application's. */
  graceShareMax: 1 / 3,
} as const;
/** A critical pod waits for the pods that it preempts for 1.5 times their grace period, but at least this long. */
export const preemptionWaitMsMin = 10_000;
/** Backoff for a failed pod status update. Flotilla-specific. */
export const statusRetry = { baseMs: 1_000, maxMs: 10_000 } as const;
/** Termination grace period of orphaned pods, which are not in the API. */
export const orphanGraceSeconds = 1;
/** How often a pod with a claim checks whether the pod that it replaces has stopped. Flotilla-specific. */
export const predecessorPollMs = 1_000;
export const gracePeriodSecondsDefault = 30;
/** The debounce delay before a changed static pod manifest is read. Flotilla-specific. */
export const manifestSettleMs = 200;
/** The retry delay for creating a mirror pod while the Node is not registered yet. Flotilla-specific. */
export const nodeWaitMs = 1_000;
/** The limit on concurrent sandbox and container starts, which are CPU-bound. Flotilla-specific. */
export const podSyncsMax = 10;

/** How often the event about a static pod file that is too large is repeated. `flotilla why` ignores one after 15 minutes. */
export const oversizedFileRepeatMs = 600_000;

/** What references may add to a container's environment or command. Linux starts no program with more. Flotilla-specific. */
export const expansionBytesMax = 6 * 1024 * 1024;

/** The size limit of an env file read through `fileKeyRef`. Flotilla-specific. */
export const envFileBytesMax = 1024 * 1024;

/** Maximum bytes read from a probe's response body. */
export const probeBodyBytesMax = 10_240;
/** The size limit of a probe's response headers. Flotilla-specific: Kubernetes allows ten times as much. */
export const probeHeaderBytesMax = 1024 * 1024;
/** The maximum attempts per probe period when a probe ends with neither a success nor a failure. */
export const probeAttemptsMax = 3;

/**
 * How much is read from the end of `terminationMessagePath`, and from the end of the log for
 * `FallbackToLogsOnError`.
 */
export const terminationMessageBytesMax = 4_096;
export const terminationLogTail = { lines: 80, bytesMax: 2_048 } as const;
/** The default age and size limits for the logs of deleted containers. Flotilla-specific. */
export const defaultArchivedLogLimits = { ageMaxMs: 7 * 24 * 3_600_000, bytesMax: 256 * 1024 * 1024 } as const;
/** How often retention limits are applied to archived logs, which may exceed them in between. Flotilla-specific. */
export const archivedLogsTrimMs = 60_000;
/** The most archived log files. Even a tiny one takes up to four disk blocks, and time at each check. A pod a minute fits for a day. */
export const archivedLogFilesMax = 1_500;
/** All archived logs are deleted when the disk has less free space than this. Flotilla-specific. */
export const diskKeptFreeBytes = 1024 * 1024 * 1024;
/** The size limits of a search result from archived logs. The newest lines are kept. Flotilla-specific. */
export const logSearchLimits = { linesMax: 10_000, charactersMax: 8 * 1024 * 1024 } as const;
/** Total size of a pod's termination messages, divided equally among its containers. */
export const terminationMessagesOfPodBytesMax = 12 * 1024;

/** The interval of eviction checks, and the termination grace period of a hard eviction. */
export const evictionCheckMs = 10_000;
export const hardEvictionGraceSeconds = 1;
/** The interval while a node has a substitute, or would meet a threshold within `approachingChecks` usual ones. Flotilla-specific. */
export const urgentEvictionCheckMs = 1_000;
export const approachingChecks = 4;
/** The files that hold 8 MiB for a console, and the free space from which they are created. Flotilla-specific. */
export const consoleRoom = { files: 128, fileBytes: 64 * 1024, availableBytesMin: 64 * 2 ** 20 } as const;
/** How pods' usual memory is learned, and what counts as growth beyond it. Flotilla-specific. */
export const memoryGrowth = {
  readingsPerAge: 4,
  periodMsMax: 60_000,
  /** An older pod counts as this old, so that its usual memory still follows a lasting change. */
  ageMsMax: 2 * 86_400_000,
  bytesMin: 16 * 2 ** 20,
  fractionMin: 0.1,
} as const;
/**
 * A substitute for a pod of a lost node: its grace period when it is disrupted,
 * and the memory that it is expected to use if nothing says more. Flotilla-specific.
 */
export const substituteLimits = { graceMs: 5_000, assumedBytes: 128 * 1024 * 1024 } as const;
/** How long an eviction waits for the sizes of writable layers, which containerd measures every 10 s. Flotilla-specific. */
export const layerStatsWait = { pollMs: 1_000, maxMs: 15_000 } as const;

/**
 * The size limit of request headers, including the URL, in which exec passes its command. It exceeds the
 * limit of the API server, which adds headers when it proxies a request. Flotilla-specific.
 */
export const requestHeaderBytesMax = 128 * 1024;
/** The largest WebSocket message, as in Kubernetes. */
export const webSocketMessageBytesMax = 32 * 1024 * 1024;
/** How long a slow WebSocket client may take to read the last output and acknowledge the close. Flotilla-specific. */
export const webSocketCloseTimeoutMs = 4 * 3_600_000;
/** How long a process may take to read its buffered stdin after the client disconnects. Flotilla-specific. */
export const lastInputMs = { pipe: 300_000, terminal: 1_000 } as const;
/** How long a client may take to open the streams of its exec or attach: Kubernetes' default. */
export const streamCreationTimeoutMs = 30_000;
/** The maximum streams per exec or attach connection. A valid client opens at most five. Flotilla-specific. */
export const commandStreamsMax = 8;
/** The maximum streams per port-forward session. Each forwarded connection uses two. Flotilla-specific. */
export const forwardedStreamsMax = 2_000;
/** How long port-forward waits for the second stream of a data and error stream pair. */
export const forwardPairTimeoutMs = 30_000;
/** The timeout of a command executed through the `/run` endpoint. Flotilla-specific. */
export const runCommandTimeoutMs = 60_000;
/** How long a client may be idle after the pod has closed a forwarded connection: containerd's value. */
export const forwardedLeaveMs = 1_000;
/** How long a pod may keep a port-forward connection open after the client disconnects. Flotilla-specific. */
export const forwardedLingerMs = 30_000;

/** The timeout of a `postStart` hook. Flotilla-specific: Kubernetes has none. */
export const postStartTimeoutMs = 24 * 3_600_000;
/**
 * The interval of runtime status checks, and how long they may fail before the node is NotReady.
 */
export const runtimeCheckMs = 5_000;
export const runtimeSilenceMaxMs = 30_000;

/** Timeout of a call to a CSI driver. */
export const csiTimeoutMs = 120_000;
/** Timeout of a bind mount, which waits for its source's file system. */
export const bindTimeoutMs = 30_000;
/** How long the node's statistics wait for those of one volume. The metrics server gives the whole reply 10 s. */
export const volumeStatsWaitMs = 2_000;
/** How long statistics that came too late are kept for the next request. */
export const lateVolumeStatsMs = 300_000;
/** How often a share or another disk is checked while du(1) measures it. */
export const measuredVolumeProbeMs = 10_000;
/** How often the plugin directory is rescanned, and the longest pause between attempts to register. Flotilla-specific. */
export const pluginRescanMs = 10_000;
/** The pause after a plugin's first failure to register, which then doubles. Its socket appears before it listens. */
export const pluginFirstRetryMs = 500;
/** How often a CSIDriver is reread to detect a change to `nodeAllocatableUpdatePeriodSeconds`. Flotilla-specific. */
export const csiDriverRereadMs = 60_000;
/** How long a pod waits for its volumes to be attached before the timeout is reported. */
export const attachWaitMs = 123_000;
/** The timeout of a call to a device plugin. */
export const devicePluginTimeoutMs = 30_000;
/** How long a Node keeps the capacity of a device plugin that has disconnected. */
export const devicePluginGraceMs = 300_000;
/** The timeout of a call to a DRA driver, and how long one may be away before its ResourceSlices are deleted, as in Kubernetes. */
export const draTimeoutMs = 45_000;
export const draDriverGraceMs = 30_000;
/** The pause before the health stream of a DRA driver is opened again. */
export const draProbeMs = 5_000;
/** How long a DRA driver's report on a device's health is valid, unless it says otherwise. */
export const deviceHealthTimeoutMs = 30_000;
/** The timeout of a plugin's registration calls. */
export const pluginRegistrationTimeoutMs = 10_000;

/** Backoff between attempts to unstage a CSI volume. */
export const unstageRetry = { baseMs: 500, maxMs: 122_000 };
/** The polling interval while a pod waits for its volumes to be attached. Flotilla-specific. */
export const attachPollMs = 500;

/**
 * How long the kubelet tries to report pod statuses after terminating all pods, when the API server may
 * already be down. Flotilla-specific.
 */
export const lastStatusTimeoutMs = 2_000;

/** How long an eviction waits for a stopped pod's files to be deleted before it checks the node again; as in Kubernetes. */
export const podCleanupTimeoutMs = 30_000;

/** How often a pending CertificateSigningRequest is read. */
export const signingPoll = { baseMs: 200, maxMs: 10_000 } as const;
/** The back-off after a failed certificate request. */
export const certificateRetry = { baseMs: 2_000, maxMs: 120_000 } as const;
/** How often rotated certificates are compared with the clock and the Node's addresses. */
export const certificateCheckMs = 60_000;
/** A certificate that is not valid yet is renewed at most this often: if this node's clock is behind, the next one is no better. */
export const prematureRenewalMs = 15 * 60_000;

/**
 * Local volumes are measured once per period if the free space or inodes of the disk have changed by this much, and
 * otherwise once per idle period. The pause after a measurement is a multiple of its duration, which bounds the CPU time.
 * An eviction waits `waitMs` for the result.
 */
export const volumeMeasuring = {
  periodMs: 60_000,
  idlePeriodMs: 30 * 60_000,
  changedBytes: 4 * 2 ** 20,
  changedInodes: 1_000,
  pauseFactor: { usual: 200, urgent: 3 },
  waitMs: 15_000,
  claimTimeoutMs: 2_000,
} as const;
/** Usage below this share of an eviction threshold is too small to have caused disk pressure, or to relieve it. */
export const significantFraction = 0.1;

/** How long a container's start waits for the API to confirm what the kubelet has cached. Flotilla-specific. */
export const apiConfirmationMs = 500;

export const imageCatalogLimits = {
  /** How long a container's start waits for the catalog of loaded images, and how long starts skip it after a failure. */
  timeoutMs: 5_000,
  retryMs: 10_000,
  /** The period of image garbage collection. */
  syncMs: 300_000,
  /** A spare copy of an image must leave this share of the disk free: image garbage collection's default low threshold. */
  freeShareMin: 0.2,
  /**
   * A load stops short of an eviction threshold by this share of the margin that a backup leaves: about 100 MiB, or 0.5 % of a
   * small disk. It is small because a pod may be waiting for the image.
   */
  marginShare: 0.1,
} as const;

/** How many other nodes are tried for a loaded image, and how slow one may be before the next is tried. */
export const imagePeerLimits = { peersMax: 50, silenceMs: 30_000, bytesPerMsMin: 50 } as const;

/** How often a response shows that an image is still being verified or unpacked. */
export const imageHeartbeatMs = 5_000;

/**
 * The files that Compose services mount. An unused archive lasts for one to two sweeps, so that a restarted service or a periodic
 * task finds it. A written file is examined after it has settled. A claim lists the newest of the versions that were written.
 */
export const mountedFileLimits = { sweepMs: 10 * 60_000, settleMs: 250, claimTimeoutMs: 5_000, versionsMax: 100 } as const;
