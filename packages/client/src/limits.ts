/** How long a TCP and TLS handshake may take before another server is tried, and how long the first answer to a watch. */
export const connectTimeoutMs = 5_000;
/** How long an answer's first byte may take. Kubernetes' API servers end their own requests after 60 s. */
export const responseTimeoutMs = 65_000;
/** An unused connection is kept this long, longer than the 10 s heartbeats of leases and node status. */
export const keepAliveMs = 90_000;
/** Connections of one client at once: a start that asks for many lists shakes no more hands than this. Streams do not count. */
export const connectionsMax = 16;
/** The pause between pings on an HTTP/2 connection that carries watches. */
export const pingIntervalMs = 3_000;
/** When a ping is this late, the client tries whether a new connection does better. */
export const pingSuspectMs = 2_000;
/** A connection whose ping is this late is closed in any case. Also the interval of WebSocket pings. */
export const pingTimeoutMs = 30_000;
/** What one watch may be sent before some of it is read. */
export const streamWindowBytes = 256 * 1024;
/** Events of one watch that wait for their reader; beyond it the socket is paused. */
export const watchBufferEventsMax = 1_000;
/** Kubernetes' clients ask for watches of 5 to 10 minutes, so that load spreads again after a server came back. */
export const watchTimeoutSecondsMin = 300;
export const watchTimeoutSecondsMax = 600;
/** Reconnect delays of an informer: quick at first, since a server or balancer is usually back within a second. */
export const reconnectBackoff = { baseMs: 200, maxMs: 5_000 };
/** An informer's delays while the server seems overloaded. The maximum and the reset time are client-go's. */
export const overloadBackoff = { baseMs: 200, maxMs: 30_000 };
export const overloadResetMs = 120_000;
/** A list that takes this long to fail has probably cost the server work. */
export const slowFailureMs = 1_000;
/** How often a request refused with Retry-After (429, or 503 for reads) is tried again. */
export const retryAfterAttemptsMax = 5;
/** Objects per page of an informer's list: bounds the size of one answer. */
export const listPageSize = 2_000;
/** A kubeconfig is looked at again before a request when this much time has passed: what it holds is renewed long before it ends. */
export const kubeconfigAgeMsMax = 60_000;
/** Users and decisions that a component's own server remembers. */
export const accessCacheEntriesMax = 1_000;
/** Kubernetes' own, for components other than the kubelet. */
export const pageAccessTtls = { tokenMs: 10_000, allowedMs: 10_000, deniedMs: 10_000 };

/** The API must be unreachable for this long before it is logged: failing over to another server takes less. */
export const unreachableWarnMs = 2_000;
export const unreachableRepeatMs = 30_000;

/** How long a stopping add-on waits to be removed from its Service, and then for proxies to follow. */
export const leaving = { timeoutMs: 5_000, requestTimeoutMs: 2_000, pollMs: 100, propagationMs: 1_000 } as const;

/** Of a delegated TokenReview or SubjectAccessReview, including its retries. */
export const reviewTimeoutMs = 30_000;
