/** Kubernetes' limits of the kubelet, where it has them (`KubeletConfiguration`); ours are marked. All in the unit of the name. */
export const crashLoopBackoff = { initialMs: 10_000, maxMs: 300_000 } as const;
export const imagePullBackoff = { initialMs: 10_000, maxMs: 300_000 } as const;

/** How long a node's list of images stays good, and names that it has of each: Kubernetes' numbers. */
export const nodeImagesMs = 30_000;
export const nodeImageNamesMax = 5;
export const leaseRenewMs = 10_000;
/** As long as the interval, as in Kubernetes: an API server that is gone is not waited for until the node counts as gone, too. */
export const heartbeatTimeoutMs = 10_000;

/** Ours: a sync that failed is tried again after this, longer each time. */
export const podRetry = { baseMs: 500, maxMs: 10_000 } as const;
/** Ours: containers that take longer to start, to pull their images above all, are said to be starting. Most need no such word. */
export const slowStartMs = 300;
/** Ours: how soon a status that could not be sent is sent again. */
export const statusRetry = { baseMs: 1_000, maxMs: 10_000 } as const;
/** Pods of which the API knows nothing get this long to end. */
export const orphanGraceSeconds = 1;
export const gracePeriodSecondsDefault = 30;
/** Ours: how long a manifest may keep changing before it is read. */
export const manifestSettleMs = 200;
/** Ours: how soon a mirror pod is tried again whose node the API does not have yet. */
export const nodeWaitMs = 1_000;
/** Ours: how many pods sync at the same time; starting processes is work for all cores. */
export const podSyncsMax = 10;

/** Kubernetes reads no more than this of a probe's answer. */
export const probeBodyBytesMax = 10_240;

/** Of what a container leaves at its `terminationMessagePath`, and of the log that may stand in for it: the last so much. */
export const terminationMessageBytesMax = 4_096;
export const terminationLogTail = { lines: 80, bytesMax: 2_048 } as const;
/** Ours: how long logs of containers that are gone stay, and how much of them. */
export const endedLogsByDefault = { ageMaxMs: 24 * 3_600_000, bytesMax: 256 * 1024 * 1024 } as const;
/** Ours: how often they are looked at; in between there may be more. */
export const endedLogsLookMs = 60_000;
/** Ours: none of them stay on a disk that has less room than this left. */
export const diskKeptFreeBytes = 1024 * 1024 * 1024;
/** Ours: what one search of them may answer, the newest lines. */
export const endedLinesAnswer = { linesMax: 10_000, charactersMax: 8 * 1024 * 1024 } as const;
/** All messages of one pod's status together; each container has an equal share. */
export const terminationMessagesOfPodBytesMax = 12 * 1024;

/** How often the node is looked at for what it is short of, and what a pod gets to end at a hard threshold: Kubernetes' numbers. */
export const evictionLookMs = 10_000;
export const hardEvictionGraceSeconds = 1;

/** Ours: a command to execute comes in the request's address. More than the API server takes, which adds headers of its own. */
export const requestHeaderBytesMax = 128 * 1024;
/** The largest WebSocket message, as in Kubernetes. */
export const webSocketMessageBytesMax = 32 * 1024 * 1024;
/** Ours: how long a slow client may take to read the last output and acknowledge the close. */
export const webSocketCloseTimeoutMs = 4 * 3_600_000;
/** Ours: how long a process may take to read its buffered input after the client has disconnected. */
export const lastInputMs = { pipe: 300_000, terminal: 1_000 } as const;
/** How long a client may take to open the streams of its exec or attach: Kubernetes' default. */
export const streamCreationTimeoutMs = 30_000;
/** Ours: an exec or attach has five streams at most; more are refused. */
export const commandStreamsMax = 8;
/** Ours: streams of one port-forward, two for each connection through it. */
export const forwardedStreamsMax = 2_000;
/** How long the second stream of a forwarded connection may take to follow the first: Kubernetes' number. */
export const forwardPairTimeoutMs = 30_000;
/** Ours: how long a command may take that `/run` is asked for. */
export const runCommandTimeoutMs = 60_000;
/** How long a client may be idle after the pod has closed a forwarded connection: containerd's value. */
export const forwardedLeaveMs = 1_000;
/** Ours: how long a pod may keep a forwarded connection open after the client has disconnected. */
export const forwardedLingerMs = 30_000;

/** Ours: Kubernetes waits for a `postStart` hook without end. */
export const postStartTimeoutMs = 24 * 3_600_000;
/** How often the container runtime is asked how it is, and after how long without an answer the node is not ready: Kubernetes' numbers. */
export const runtimeCheckMs = 5_000;
export const runtimeSilenceMaxMs = 30_000;

/** How long a CSI driver may take to answer: Kubernetes' number. */
export const csiTimeoutMs = 120_000;
/** Ours: how often the folder of plugins is looked at without being told of a change: a plugin that was refused is tried again. */
export const pluginLookMs = 10_000;
/** How long a pod waits for its volumes to be attached before that is told: Kubernetes' number. */
export const attachWaitMs = 123_000;
/** Ours: how soon is looked again whether they are. */
export const attachLookMs = 500;

/** How long a kubelet that has terminated all pods tries to report their status: the API may be down already. */
export const lastStatusTimeoutMs = 2_000;

/** How long an eviction waits for a stopped pod's files to be deleted before it checks the node again; as in Kubernetes. */
export const podCleanupTimeoutMs = 30_000;
