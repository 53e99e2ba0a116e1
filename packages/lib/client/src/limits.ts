/**
 * The timeout for the TCP and TLS handshakes, after which another server is tried. Also the timeout
 * for a watch's response headers.
 */
export const connectTimeoutMs = 5_000;
/** The timeout for a response's first byte. Kubernetes' API server times requests out at 60 s. */
export const responseTimeoutMs = 65_000;
/**
 * How long a request may wait however short a command's `--timeout` is, which is mostly meant for the wait that follows. It lets
 * a request fail over from a server whose handshake hangs.
 */
export const commandResponseMsMin = connectTimeoutMs + 2_000;
/** The idle timeout of a connection. It exceeds the 10 s interval of Lease and status updates. */
export const keepAliveMs = 90_000;
/**
 * A silent request connection gets a TCP keepalive probe after this long. If a virtual IP has moved, its new holder resets the
 * connection. The kernel responds to probes, so a slow server keeps its requests.
 */
export const tcpKeepAliveMs = 5_000;
/**
 * Request connections per server. Bounds the TLS handshakes when many informers list at startup.
 * Watches and streams do not count.
 */
export const connectionsMax = 16;
/** The pause between pings on an HTTP/2 connection that carries watches. */
export const pingIntervalMs = 3_000;
/**
 * If an HTTP/2 ping gets no response for this long, the client opens a new connection to test whether the old
 * one is dead.
 */
export const pingSuspectMs = 2_000;
/**
 * An HTTP/2 connection is closed if a ping gets no response for this long, even if reconnecting fails. Also
 * the interval of WebSocket pings.
 */
export const pingTimeoutMs = 30_000;
/** The HTTP/2 flow-control window of one watch. */
export const streamWindowBytes = 256 * 1024;
/** A watch's socket is paused when this many events are unread. */
export const watchBufferEventsMax = 1_000;
/**
 * As in Kubernetes, watches time out after 5 to 10 minutes, which rebalances load after a server
 * restart.
 */
export const watchTimeoutSecondsMin = 300;
export const watchTimeoutSecondsMax = 600;
/** Reconnect delays of an informer: quick at first, since a server or balancer is usually back within a second. */
export const reconnectBackoff = { baseMs: 200, maxMs: 5_000 };
/** An informer's delays while the server seems overloaded. The maximum and the reset time are client-go's. */
export const overloadBackoff = { baseMs: 200, maxMs: 30_000 };
export const overloadResetMs = 120_000;
/** A list that takes this long to fail has probably cost the server work. */
export const slowFailureMs = 1_000;
/** The retry limit for a request that is rejected with Retry-After (429, or 503 for reads). */
export const retryAfterAttemptsMax = 5;
/** How a command repeats a list while a watch cache lags. The delay is the API server's Retry-After. */
export const laggingCacheRetry = { delayMs: 1_000, forMsMax: 60_000 };
/** Objects per page of an informer's list. Bounds the size of a response. */
export const listPageSize = 2_000;
/**
 * The kubeconfig is reloaded before a request if it was last read this long ago. That suffices
 * because credentials are renewed long before they expire.
 */
export const kubeconfigAgeMsMax = 60_000;
/** The maximum number of entries in each of the caches of TokenReview and SubjectAccessReview results. */
export const accessCacheEntriesMax = 1_000;
/**
 * How long TokenReview and SubjectAccessReview results are cached. These are Kubernetes' defaults for
 * components other than the kubelet.
 */
export const nonResourceAccessTtls = { tokenMs: 10_000, allowedMs: 10_000, deniedMs: 10_000 };

/** The API must be unreachable for this long before it is logged: failing over to another server takes less. */
export const unreachableWarnMs = 2_000;
export const unreachableRepeatMs = 30_000;

/**
 * How long a stopping add-on waits to be removed from its EndpointSlice, and then for the Service proxies to
 * apply that change.
 */
export const endpointRemovalWaits = { timeoutMs: 5_000, requestTimeoutMs: 2_000, pollMs: 100, propagationMs: 1_000 } as const;

/** The timeout of a delegated TokenReview or SubjectAccessReview, including its retries. */
export const reviewTimeoutMs = 30_000;

export const checkpointLimits = {
  /** An informer uses its checkpoint if its first list takes longer. A host that is off sends no error. */
  listWaitMs: 2_000,
  /** Changes are collected for this long, plus the time that the file's size takes at `bytesPerMs`, which bounds disk writes. */
  saveDelayMs: 1_000,
  bytesPerMs: 100,
  /** A file that no informer uses is deleted after this long. It must exceed a daemon's shutdown. */
  sweepDelayMs: 30_000,
} as const;

/** The size of each request of a blob's upload, small enough to finish within the API server's 60 s timeout. */
export const blobChunkBytes = 2 * 2 ** 20;
/** Leaves room in the image catalog's ConfigMap, which holds 1 MiB, for what its controller adds. */
export const imageCatalogBytesMax = 768 * 1024;

/** The pause between pings during an exec or attach. It leaves TCP keepalive the silence that it needs to find a dead server. */
export const commandPingMs = 30_000;
/** A command's input is split into messages of this size, because the kubelet buffers a whole message. */
export const inputMessageBytesMax = 64 * 1024;
