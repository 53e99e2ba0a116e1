/** Maximum requests waiting for a response or a connection. More are rejected immediately. */
export const pendingRequestsMax = 10_000;

/** Maximum total size of the pending requests. */
export const pendingBytesMax = 64 * 1024 * 1024;

/**
 * How long a request may wait for a connection, or be retried after members rejected it unexecuted, before it
 * fails with `unavailable`. A member without a leader rejects a request after two election timeouts, so this
 * leaves time to try all members of a three-member cluster.
 */
export const retryWindowMs = 5_000;

/**
 * The timeout of a request that was sent. It exceeds the server's timeout (7 s), so that the
 * server's error arrives first.
 */
export const requestTimeoutMs = 12_000;

export const dialTimeoutMs = 2_000;

/**
 * An idle connection is pinged after 1 to 2 s and closed after 5 to 6 s without data. That is soon
 * enough for an API server to renew its lease through another member. Counting checks instead of
 * elapsed time tolerates a stall of this process.
 */
export const idleConnectionLimits = { checkMs: 1_000, checksUntilPing: 2, checksUntilClose: 6 } as const;
/** Replaces `checkMs` between requests to an only endpoint on the client's own host, where no network can fail. */
export const localMemberCheckMs = 10_000;

/** Delay between attempts to connect, and between retries of a request that was not executed. */
export const reconnectBackoff = { baseMs: 20, maxMs: 1_000 };
export const retryBackoff = { baseMs: 25, maxMs: 400 };

/**
 * The client switches members after this long with only `unavailable` errors. Longer than a typical
 * election.
 */
export const unavailableSwitchMs = 1_500;

/**
 * After the client switches to another store member, the old connection stays open this long for in-flight
 * responses. It is longer than a member waits for a leader.
 */
export const drainMs = 3_000;

/** The flow-control window per watch: bytes in flight or unread before the server pauses it. */
export const watchWindowBytes = 1024 * 1024;

/**
 * The size at which a WebSocket message of batched frames is sent, so that a large batch does not delay its
 * first responses.
 */
export const messageBytesTarget = 256 * 1024;

/** The maximum response size. A range response can hold every object of a resource. */
export const responseBytesMax = 1024 * 1024 * 1024;

/**
 * etcd disconnects clients that send HTTP/2 pings more often than every 5 s, or without an active
 * call. An unresponsive connection is closed after 10 s.
 */
export const grpcKeepAlive = { intervalMs: 6_000, timeoutMs: 4_000 };

/**
 * The HTTP/2 flow-control window for etcd connections. The default of 64 KiB would need many round trips for
 * a large response.
 */
export const grpcWindowBytes = 1024 * 1024;

/** The interval at which a watch progress request is repeated until etcd responds. */
export const progressRetryMs = 100;

/**
 * The number of key changes (about 10 MB) that the client remembers in order to compute watch progress for
 * older etcd versions.
 */
export const indexedChanges = 50_000;

/**
 * The index of changed keys, from which watch progress is computed, starts this many revisions before a
 * watch. A new watch from a slightly older revision then needs no rebuild.
 */
export const indexMarginRevisions = 1_000;

/** How `readRange` catches up after a compaction. */
export const catchUp = {
  /** The limit of the first request for changes. It is low, because each value may have a megabyte. */
  keysFirst: 16,
  /** The factor by which that limit grows in each round. */
  growth: 2,
  /** The search for deleted keys lists a span that has at most this many keys, and halves a larger one. */
  keysListed: 32,
  /** After this many searches that a compaction has interrupted, all keys are listed in one response. */
  searchesMax: 5,
} as const;
