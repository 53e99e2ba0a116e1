/**
 * How many of a log's last lines are read. A stack trace can have over a thousand. The byte limit cuts the newest lines,
 * so a response that reaches it is requested again with the next number.
 */
export const logTailLines = [2_000, 100, 5] as const;
export const logBytesMax = 512 * 1024;
/** How much of a line is parsed as JSON or logfmt, and how much of a message is examined. */
export const structuredLineLengthMax = 65_536;
export const logLineLengthMax = 1_000;
/** The maximum length of one quoted message. */
export const quoteLengthMax = 240;
/** How many lines of a log are shown as evidence, and how many if they name no cause. */
export const evidenceLinesMax = 8;
export const unsureEvidenceLinesMax = 12;
/** A program that ran on for this long did not die of what it had logged before. */
export const lastOutputSeconds = 60;
/**
 * The maximum number of log reads, and of port probes, per report, so that a cluster with thousands of broken
 * pods is not flooded with requests.
 */
export const podRequestsMax = 50;
/**
 * Timeout of a log read or port probe, after which the result is unknown. The node may be
 * unreachable.
 */
export const podRequestTimeoutMs = 5_000;
/** A smaller memory limit is a mistake in its unit. Container runtimes need more to start any program. */
export const memoryLimitBytesMin = 2 ** 20;
/** How long a controller may take to remove its finalizer, or to assign an address, before that is a finding. */
export const controllerGraceSeconds = 10;
/** A container that has run this long since its last crash counts as recovered. */
export const recoveredSeconds = 60;
/** A crash after a run of this length is no crash loop. Kubelets reset their backoff after the same time. */
export const stableRunSeconds = 600;
/** After a run of this length, a Compose service restarts without a delay. */
export const batchSecondsMin = 10;
/** Maximum number of names listed in one line of text. */
export const listedMax = 8;
/** Maximum size of the cache of open ports. */
export const openPortsMax = 10_000;
/**
 * Timeout for reading a node's disk usage. Short, because every report reads it and the node may be
 * lost.
 */
export const diskTimeoutMs = 2_000;
/** A disk is full when less than this fraction of its space or inodes is available, and also less than the amount. */
export const fullDisk = { bytes: 256 * 1024 * 1024, inodes: 1_000, fraction: 0.02 };
/** The timeout of the API read that confirms a loss of quorum after every store member has failed its health probe. */
export const quorumReadTimeoutMs = 3_000;
/** How long an event of a proxy or kubelet, such as `NotEnforced`, counts. The daemon repeats it every ten minutes while it applies. */
export const notEnforcedSeconds = 900;
/** The used part of a disk or of the store's quota from which there is a warning. */
export const warnAboveFraction = 0.8;
/** How long an eviction or a lost Lease causes a warning: as long as events are kept by default. */
export const recentPressureSeconds = 3_600;
/** The sender of alerts confirms its status every five minutes. */
export const alertsConfirmedSeconds = 900;
/** Without a schedule, a backup of this age is no longer recent. */
export const backupAgeDaysMax = 7;
/** How many nodes the explanation of an unallocated ResourceClaim covers. */
export const nodesShownMax = 3;
/** How long pods and nodes must have been ready for a warning about their placement, so that maintenance causes none. */
export const settledPlacementSeconds = 900;
/** A controller that still backs off repeats its event within this time: a DaemonSet's longest delay, and a minute. */
export const backoffEventSeconds = 16 * 60;
/** How long to report a pod that stopped before its traffic was drained: long enough to ask why a rollout failed requests. */
export const undrainedPodSeconds = 600;

/** A store counts as full once it has no room for the largest request that it accepts by default. */
export const storeRequestBytesMax = 1.5 * 2 ** 20;
/** How long a start, a rollout or a deletion may stand still before that is a problem, even without a known cause. */
export const settlingSeconds = 60;
/** The same for steps that take minutes in healthy clusters: an image pull, a startup probe, a first certificate or first metrics. */
export const slowSettlingSeconds = 300;
/** How many events a finding without a known cause shows. */
export const eventsShownMax = 3;
/** How Leases that look abandoned are watched for a renewal. Kubelets renew theirs every 10 s, and a busy one is late. */
export const leaseWatch = { polls: 15, intervalMs: 1_000 } as const;
/** How long a Job's pods may queue before one has succeeded. Pods that wait for each other never finish unless all fit. */
export const firstCompletionSeconds = 3_600;
/** How long the pods of a lost node stay, with the default toleration. */
export const lostPodSeconds = 350;
/** How long a new Service may wait for its first pods without being down: an image pull, and then a startup probe. */
export const firstStartSeconds = 2 * slowSettlingSeconds;
/**
 * How long the report of a hung volume holds. The kubelet repeats it, at worst every five minutes, and a restarted kubelet does not
 * report the recovery.
 */
export const hungVolumeSeconds = 420;
/** How long to wait until a node has stored the log of a pod that has just been deleted. */
export const endedLogWatch = { polls: 10, intervalMs: 300 } as const;
/**
 * What makes server errors a problem: this many, in this many periods. Fewer periods do if no request has succeeded for
 * `unansweredSeconds`, by when the gateways would have published one. After a success, errors count for at most `recentSeconds`.
 */
export const siteErrors = { errorsMin: 10, periodsMin: 3, unansweredSeconds: 120, recentSeconds: 300 } as const;
/** Errors have ended once so many more would have been expected. By chance, that happens in under 1 % of cases. */
export const missedErrorsMax = 5;
/** How long after a release its errors may begin. Its Jobs run before its pods start. */
export const releaseEffectSeconds = 600;
/** Writes that are at most this far apart are one change, such as those of one `kubectl apply` and of the controllers. */
export const sameChangeSeconds = 2;
/**
 * How long a node's probes may still show a fault after a repair, and how long before it they may have begun to fail.
 * `seconds` must stay below the 45 s for which a problem must be absent before its alert ends.
 */
export const probeRecovery = { seconds: 30, failedSecondsMax: 300 } as const;
/**
 * How long a report that may be partial waits for the API. Each of its later steps still gets `stepMs`. Every `tickMs`, it
 * continues with the responses that have arrived.
 */
export const partialReport = { totalMs: 25_000, stepMs: 3_000, tickMs: 1_000 } as const;
/** How long a gateway may still use a pod after its replacement is ready. */
export const endpointDelaySeconds = 2;
/** Of how many pods of a failing site the logs are read. */
export const sitePodsMax = 2;
