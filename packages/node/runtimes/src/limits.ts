/** How often local runtimes poll /proc for changes without a file event, such as a killed shim. */
export const relistMs = 2_000;
/** How long a shim may take to start its container: Kubernetes' default `runtimeRequestTimeout`. */
export const startTimeoutMs = 120_000;
/** How long after SIGKILL the shim may take to report the exit. */
export const killTimeoutMs = 3_000;
/** How long a client may take to open the streams of its exec or attach: Kubernetes' default. */
export const streamCreationTimeoutMs = 30_000;
/** The timeout of a port-forward connection to a pod. Flotilla's own limit. */
export const portForwardConnectTimeoutMs = 10_000;
/** How long a pod's port-forward helper process may be idle before it is stopped. */
export const dialerIdleMs = 30_000;
/**
 * The timeout of a CRI call: Kubernetes' `runtimeRequestTimeout`. Exec and stop calls add it to
 * their own timeout.
 */
export const runtimeRequestTimeoutMs = 120_000;
/** The delays between retries of a CRI stop call that failed because it raced with the container's exit. */
export const stopRetryDelaysMs: readonly number[] = [100, 400, 900];
/**
 * The relist period without container events. With events, `eventedRelistMs` applies, to catch a
 * lost event.
 */
export const runtimeRelistMs = 1_000;
export const eventedRelistMs = 300_000;
/** The timeout of an image pull. It is long, because the runtime cancels stalled pulls. Kubernetes has none. */
export const imagePullTimeoutMs = 24 * 3_600_000;
/** The timeout for pulling the pause image. It is short, since the image can be built locally. */
export const sandboxImagePullTimeoutMs = 30_000;
/** How long a starting kubelet waits for its container runtime, as in Kubernetes. */
export const runtimeConnectTimeoutMs = 120_000;
/** How long `auto` waits for containerd to respond before it selects the built-in runtime. */
export const runtimeChoiceTimeoutMs = 5_000;
/** The image garbage collection period, as in Kubernetes. */
export const imageCollectionMs = 300_000;
/** Flotilla's own limit on the processes of one container, so that a fork bomb does not take the node down. */
export const containerProcessesMax = 8_192;
/** How long a helper program such as `mount` or `runc delete` may take. */
export const programTimeoutMs = 120_000;
/** How fast one container of the built-in runtime may write its log. All share the log keeper, and usually the store's disk. */
export const logBytesPerSecondMax = 16 * 1024 * 1024;
/** How far a container's log may be ahead of that rate before the container has to wait. */
export const logBurstMs = 50;
/** How long a new log keeper may do nothing at all before it is replaced. */
export const keeperStartTimeoutMs = 30_000;
/** How long a terminating log keeper waits for the last output of exited containers. The other containers' output waits meanwhile. */
export const keeperStopTimeoutMs = 10_000;
/** How long a share, or a disk other than the node's, may take to answer one call. A disk that spins up is faster. */
export const volumeTimeoutMs = 10_000;
/** The same limit during a walk of a volume's files, where one call reads a whole directory. */
export const volumeWalkTimeoutMs = 120_000;
/** How long work on a file system fails at once after it has hung, so that a queue of pods does not wait for it one by one. */
export const volumeRetryMs = 5_000;
/** How long a volume helper may take to start, which does not depend on the volume. */
export const volumeHelperStartMs = 60_000;
/** How long a volume helper may be idle. It stays for the next steps of a pod's start. */
export const volumeHelperIdleMs = 5_000;
export const volumeHeartbeatMs = 1_000;
/** How long mounting a share may take. mount.nfs itself can wait for minutes, or forever. */
export const shareMountTimeoutMs = 45_000;
/** How long Docker's DNS address in a pod waits for cluster DNS, and for the next query over TCP. */
export const dockerDnsTimeoutMs = 10_000;
/** How many queries over UDP, and how many TCP connections, it serves at once. They use the kubelet's memory. */
export const dockerDnsQueriesMax = 256;
export const dockerDnsConnectionsMax = 32;
