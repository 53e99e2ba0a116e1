/** Maximum in-flight requests per native connection. Further requests are rejected. */
export const connectionRequestsMax = 20_000;

/** Unsent bytes above which reading from a native connection pauses. */
export const unsentBytesMax = 32 * 1024 * 1024;

/** Allowance on top of the largest request, for framing and for small frames in the same batch. */
export const messageSlackBytes = 512 * 1024;

/** HTTP body limit as a multiple of the largest request, allowing for base64 and JSON. */
export const bodySlackFactor = 2;

/** Timeout for a connection's first bytes, which identify it as HTTP/1.1 or HTTP/2. */
export const sniffTimeoutMs = 10_000;

/** How long a client may take to send an HTTP request, or the message of a unary gRPC call. */
export const requestReadTimeoutMs = 60_000;

/** Idle time before TCP keepalive probes start. */
export const keepAliveMs = 30_000;

/** Lower bound of `--experimental-watch-progress-notify-interval`, as in etcd. */
export const watchProgressMsMin = 100;

/**
 * Size up to which a watch batches the events of several revisions in one message: small relative
 * to the HTTP/2 window, large relative to a response header.
 */
export const watchBatchBytes = 65_536;

/**
 * Maximum bytes of events that all watches of one stream buffer before a flush. It bounds their delay within
 * one event loop turn.
 */
export const streamBatchBytes = 1024 * 1024;

/**
 * The etcd API version reported to `etcdctl version` and /version. From 3.5.13 on, clients rely on
 * progress responses, which must come after the events that they cover.
 */
export const etcdVersion = '3.5.13';
export const clusterVersion = '3.5.0';

/** Maximum passwords queued for hashing. Further requests are rejected. */
export const passwordChecksMax = 1_000;

/** Maximum attempts of a request that fails because the auth revision changed in flight. */
export const authAttemptsMax = 3;

/** Maximum requests buffered on a stream while its token is being resolved. */
export const earlyRequestsMax = 1_000;

/** How long a health check waits for a quorum: etcd's request timeout. */
export const healthTimeoutMs = 5_000;

/** TTL of the lease granted to a Lock or Campaign request that has none, as in etcd. */
export const contenderLeaseTtlSeconds = 60;
