/** Maximum concurrent streams per connection. etcd has no limit; this one bounds memory. */
export const concurrentStreamsMax = 20_000;

/** Maximum decoded size of a request's headers (RFC 9113 §6.5.2). Real ones are under 1 KB. */
export const headerListBytesMax = 64 * 1024;

/** Receive windows, with which the largest request takes two round trips. */
export const streamWindowBytes = 1024 * 1024;
export const connectionWindowBytes = 8 * 1024 * 1024;

/** Total size of the messages that one connection has begun and not finished. A call that would exceed it fails. */
export const incompleteBytesMax = 64 * 1024 * 1024;

/** Megabytes of a connection's unsent responses and stream state, above which Node.js rejects new streams. */
export const sessionMegabytesMax = 256;

/**
 * A connection that resets more streams is closed as a flood (CVE-2023-44487). Node.js's default of 33 per second would close
 * a client that merely cancels its calls.
 */
export const streamResets = { burst: 20_000, perSecond: 2_000 } as const;

/** Unsent bytes above which a stream applies backpressure to its handler. */
export const streamBufferedBytesMax = 1024 * 1024;

/** Unsent bytes above which a stream is no longer read, against clients that send requests but do not read responses. */
export const streamUnsentBytesMax = 8 * 1024 * 1024;

/** How long a client may keep sending after its call has ended. An immediate reset could overtake the status. */
export const lingerMs = 1_000;

/** How long a closing server waits for in-flight requests. */
export const goAwayGraceMs = 1_000;
