/** Ours: how often the process runtime looks at /proc for what no file event tells, such as a killed shim. */
export const relistMs = 2_000;
/** Ours: how long a shim may take to start its container before that counts as failed. */
export const startTimeoutMs = 20_000;
/** Ours: how long after SIGKILL the shim may take to report the exit. */
export const killTimeoutMs = 3_000;
/** How long a client may take to open the streams of its exec or attach: Kubernetes' default. */
export const streamCreationTimeoutMs = 30_000;
/** Ours: how long a connection to a pod's port may take to be accepted. */
export const portForwardConnectTimeoutMs = 10_000;
/** Ours: how long what opens connections inside of a pod waits for the next one. */
export const dialerIdleMs = 30_000;
/** How long a container runtime may take to answer: Kubernetes' `runtimeRequestTimeout`. What waits for a command or a stop waits so much longer. */
export const runtimeRequestTimeoutMs = 120_000;
/** The pauses before a stop that raced with the container's exit is repeated. */
export const stopRetryDelaysMs: readonly number[] = [100, 400, 900];
/** A runtime that tells no events is asked for all its pods this often; one that does, as rarely as this in case one is lost. */
export const runtimeRelistMs = 1_000;
export const eventedRelistMs = 300_000;
/** Ours: Kubernetes waits for a pull without end; the runtime itself gives up on one that gets nowhere. */
export const imagePullTimeoutMs = 24 * 3_600_000;
/** Ours: how long a registry may take to give the small image for pod sandboxes, which can be made here as well. */
export const sandboxImagePullTimeoutMs = 30_000;
/** How long a kubelet that starts waits for its container runtime: as long as Kubernetes'. */
export const runtimeConnectTimeoutMs = 120_000;
/** Ours: how long a containerd may take to answer before `auto` does without it. */
export const runtimeChoiceTimeoutMs = 5_000;
/** How often images that nobody uses are looked for: Kubernetes' number. */
export const imageCollectionMs = 300_000;
/** Flotilla's own limit on the processes of one container, so that a fork bomb does not take the node down. */
export const containerProcessesMax = 8_192;
/** How long a helper program such as `mount` or `runc delete` may take. */
export const programTimeoutMs = 120_000;
