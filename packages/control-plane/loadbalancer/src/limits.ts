/** Backend connect timeout, long enough for one SYN retransmission on a lossy network. */
export const connectTimeoutMs = 3_000;
/** TCP keepalive delay, to detect backends that vanished without a FIN or RST. */
export const keepAliveDelayMs = 15_000;
/** The same for clients. Node.js gives up 10 s after the first probe, so a short delay would end exec sessions in a brief outage. */
export const clientKeepAliveDelayMs = 180_000;
/** Divides the check interval while a backend is changing state, unless `fastinter` is set. */
export const transitionSpeedup = 4;
/** A backend that was never up is checked often for ten seconds, to speed up cluster startup. */
export const startupChecks = { everyMs: 200, count: 50 };
/** The most that is read of a health check's response body, which is normally one word. */
export const checkBodyBytesMax = 64 * 1024;
/**
 * The default connection limit. It relies on Node.js raising the soft file descriptor limit (1,024)
 * to the hard limit, which is 1,048,576 on most Linux hosts.
 */
export const connectionsMaxDefault = 10_000;
