/**
 * The kubelet's limits and intervals. Values are Kubernetes' unless marked as Flotilla's. Each name
 * gives its unit.
 */
export const crashLoopBackoff = { initialMs: 10_000, maxMs: 300_000, resetMs: 600_000 } as const;
export const imagePullBackoff = { initialMs: 10_000, maxMs: 300_000 } as const;

/** How long the node's image list is cached, and the maximum names reported per image. */
export const nodeImagesMs = 30_000;
export const nodeImageNamesMax = 5;
export const leaseRenewMs = 10_000;
/**
 * Equals the heartbeat interval, as in Kubernetes, so that a request to an unresponsive API server
 * fails before the node is marked unreachable.
 */
export const heartbeatTimeoutMs = 10_000;

/** Flotilla's: exponential backoff for a failed pod sync. */
export const podRetry = { baseMs: 500, maxMs: 10_000 } as const;
/**
 * Flotilla's: a pod's first status (`ContainerCreating`) is sent only if starting takes longer than
 * this, usually because of an image pull. Most pods skip that write.
 */
export const slowStartMs = 300;
/** Flotilla's: how often a pod's status is refreshed while a pull or a `postStart` hook is running. */
export const slowStartReportMs = 2_000;
/** The shortest grace period of a pod's termination, so that `preStop` hooks always start. */
export const terminationGraceMsMin = 1_000;
/** A critical pod waits for its victims for 1.5 times their grace period, but at least this long. */
export const preemptionWaitMsMin = 10_000;
/** Flotilla's: backoff for a failed pod status update. */
export const statusRetry = { baseMs: 1_000, maxMs: 10_000 } as const;
/** Termination grace period of orphaned pods, which are not in the API. */
export const orphanGraceSeconds = 1;
export const gracePeriodSecondsDefault = 30;
/** Flotilla's: debounce delay between a change to a static pod manifest and reading it. */
export const manifestSettleMs = 200;
/** Flotilla's: retry delay for creating a mirror pod while the Node is not registered yet. */
export const nodeWaitMs = 1_000;
/** Flotilla's: maximum concurrent sandbox and container starts, which are CPU-bound. */
export const podSyncsMax = 10;

/** Flotilla's: the largest file that a `fileKeyRef` may name. */
export const envFileBytesMax = 1024 * 1024;

/** Maximum bytes read from a probe's response body. */
export const probeBodyBytesMax = 10_240;
/** Flotilla's: maximum bytes of a probe's response headers. Kubernetes allows ten times as many. */
export const probeHeaderBytesMax = 1024 * 1024;
/** How often a probe that could not be run is tried in one period. */
export const probeAttemptsMax = 3;

/**
 * How much is read from the end of `terminationMessagePath`, and from the end of the log for
 * `FallbackToLogsOnError`.
 */
export const terminationMessageBytesMax = 4_096;
export const terminationLogTail = { lines: 80, bytesMax: 2_048 } as const;
/** Flotilla's: default age and size limits for the logs of deleted containers. */
export const endedLogsByDefault = { ageMaxMs: 24 * 3_600_000, bytesMax: 256 * 1024 * 1024 } as const;
/** Flotilla's: how often archived logs are trimmed. They may exceed the limits in between. */
export const endedLogsTrimMs = 60_000;
/** Flotilla's: all archived logs are deleted when the disk has less free space than this. */
export const diskKeptFreeBytes = 1024 * 1024 * 1024;
/** Flotilla's: maximum result of one search of archived logs. The newest lines are kept. */
export const endedLinesAnswer = { linesMax: 10_000, charactersMax: 8 * 1024 * 1024 } as const;
/** Total size of a pod's termination messages, divided equally among its containers. */
export const terminationMessagesOfPodBytesMax = 12 * 1024;

/** The interval of eviction checks, and the termination grace period of a hard eviction. */
export const evictionCheckMs = 10_000;
export const hardEvictionGraceSeconds = 1;
/** Flotilla's: how long an eviction waits for the sizes of writable layers. containerd measures them every 10 s. */
export const layerStatsWait = { pollMs: 1_000, maxMs: 15_000 } as const;

/**
 * Flotilla's: exec passes its command in the URL. The limit is above the API server's, which adds
 * its own headers when it proxies the request.
 */
export const requestHeaderBytesMax = 128 * 1024;
/** The largest WebSocket message, as in Kubernetes. */
export const webSocketMessageBytesMax = 32 * 1024 * 1024;
/**
 * Flotilla's: how long a slow client may take to read the last output and acknowledge the close.
 */
export const webSocketCloseTimeoutMs = 4 * 3_600_000;
/**
 * Flotilla's: how long a process may take to read its buffered input after the client disconnects.
 */
export const lastInputMs = { pipe: 300_000, terminal: 1_000 } as const;
/** How long a client may take to open the streams of its exec or attach: Kubernetes' default. */
export const streamCreationTimeoutMs = 30_000;
/** Flotilla's: maximum streams per exec or attach connection. A valid client opens at most five. */
export const commandStreamsMax = 8;
/** Flotilla's: maximum streams per port-forward session. Each forwarded connection uses two. */
export const forwardedStreamsMax = 2_000;
/** How long port-forward waits for the second stream of a data and error stream pair. */
export const forwardPairTimeoutMs = 30_000;
/** Flotilla's: timeout of a command executed through `/run`. */
export const runCommandTimeoutMs = 60_000;
/** How long a client may be idle after the pod has closed a forwarded connection: containerd's value. */
export const forwardedLeaveMs = 1_000;
/** Flotilla's: how long a pod may keep a forwarded connection open after the client disconnects. */
export const forwardedLingerMs = 30_000;

/** Flotilla's: Kubernetes has no timeout for `postStart` hooks. */
export const postStartTimeoutMs = 24 * 3_600_000;
/**
 * The interval of runtime status checks, and how long they may fail before the node is NotReady.
 */
export const runtimeCheckMs = 5_000;
export const runtimeSilenceMaxMs = 30_000;

/** Timeout of a call to a CSI driver. */
export const csiTimeoutMs = 120_000;
/** Flotilla's: rescan interval of the plugin directory, which retries failed registrations. */
export const pluginRescanMs = 10_000;
/** Flotilla's: how soon a change to `nodeAllocatableUpdatePeriodSeconds` is noticed. */
export const csiDriverRereadMs = 60_000;
/** How long a pod waits for its volumes to be attached before the timeout is reported. */
export const attachWaitMs = 123_000;
/** Backoff between attempts to unstage a CSI volume. */
export const unstageRetry = { baseMs: 500, maxMs: 122_000 };
/** Flotilla's: polling interval while a pod waits for its volumes to be attached. */
export const attachPollMs = 500;

/**
 * Flotilla's: how long the kubelet tries to report pod statuses after terminating all pods. The API
 * server may already be down.
 */
export const lastStatusTimeoutMs = 2_000;

/** How long an eviction waits for a stopped pod's files to be deleted before it checks the node again; as in Kubernetes. */
export const podCleanupTimeoutMs = 30_000;
