/** How long a pod may take to accept a connection. */
export const connectTimeoutMs = 3_000;
/** How long a connection may be pending before one to another pod races it. It is well below the 1 s that a lost SYN costs. */
export const raceDelayMs = 250;
/** Pending connections per request, which bounds the extra load on pods that are all overloaded. */
export const racingConnectsMax = 3;
/** The timing of the checks of a pod that does not respond. */
export const podChecks = {
  roundMs: 200,
  /** The first round may be short, because requests share the timer. */
  firstProbeRound: 2,
  /** Five rounds of probes outlast packet loss, and leave time to repeat a request within 2 s. */
  unreachableRound: 7,
  /** The length of the rounds below, in which the pod is avoided. */
  avoidedRoundMs: 1_000,
  /** Rounds with a response until the pod is used again. They double if it fails again within `stableMs`. */
  recoveryRounds: 3,
  recoveryRoundsMax: 24,
  stableMs: 60_000,
  /** Consecutive silent rounds that restart the recovery. A single one may be packet loss. */
  relapseRounds: 2,
  /** Silent rounds until the connections of an unready pod are reset. TCP recovers from a shorter outage. */
  lostRounds: 10,
  /** Silent rounds until a ready UDP pod gets clients again. By then, the pods of a lost node are unready. */
  udpRetryRounds: 60,
  /** Probes pause after this many rounds without traffic for the pod, so that an idle gateway sends none. */
  unusedRoundsMax: 60,
} as const;
/** How long a request may make no progress before its response starts; nginx's default. */
export const idleTimeoutMs = 60_000;
/** How long an idle client connection stays open: nginx's default, which outlasts the 60 s of common load balancers. */
export const keepAliveMs = 75_000;
/** Detects clients that have vanished from a connection that may stay silent, such as a WebSocket. */
export const tcpKeepAlive = { keepAlive: true, keepAliveInitialDelay: 180_000 } as const;
/** Node.js resets a connection 10 s after an unanswered probe, also in a short outage. Lost pods are found by other checks. */
export const podKeepAliveDelayMs = 3_600_000;
/** Concurrent requests per client connection, as HTTP/2 streams or pipelined; nginx's default for HTTP/2. */
export const streamsMax = 128;
/**
 * A pod's response is paused when this much waits for the client. Node's own threshold is at most one read of 64 KiB, so every
 * read of a large body would pause it.
 */
export const responseBufferBytes = 96 * 1_024;
/** The buffers of relayed bodies are collected after this many bytes. */
export const bodyGarbageBytes = 8 * 1_048_576;
export const compression = {
  /** A shorter body fits into one packet anyway. */
  bodyBytesMin: 1_024,
  /** For scripts, the default of 6 takes half as long again, and saves 2 %. */
  gzipLevel: 4,
  /** A window of 256 KiB. Browsers accept up to 8 MiB (RFC 9659), but each compressor holds its window in memory. */
  zstdWindowLog: 18,
  /** Responses that are compressed at the same time. Each holds up to 2 MiB, however slowly its client reads. */
  openMax: 64,
  /** So that the slow readers or quiet streams of one namespace leave compressors for the others. */
  namespaceOpenMax: 48,
  /** The share of time in which compressors may work, and how far they may get ahead of it. */
  timeShare: 0.25,
  burstMs: 1_000,
  /** The pause between log records about responses that these limits leave uncompressed. */
  logPauseMs: 10 * 60_000,
} as const;
/** How often connections are checked for a client that has stopped reading. */
export const stallCheckMs = 5_000;
/** The clients whose request rates are kept, at the least. Those that have been quiet for longest are dropped. */
export const limitedClientsMax = 50_000;
/** Cached TLS configurations for different client CAs, per server certificate. */
export const verifiersPerCertificateMax = 64;
/** A longer chain of ExternalName Services is a loop. */
export const aliasesMax = 8;
/** Text from a client is truncated to this length in the access log. */
export const loggedTextMax = 1_024;
/** How often the warnings of Ingresses are repeated, since events expire after an hour. */
export const warnAgainMs = 30 * 60_000;
/** How long a new gateway waits before it confirms the objects that it accepts, so that it has found their problems. */
export const confirmAfterMs = 30_000;
/** The pause between those confirmations, which keeps them from displacing warnings in the queue of events. */
export const confirmPauseMs = 200;
/** How long a connection of a TCPRoute or TLSRoute may be idle. It outlasts the idle time of common database pools. */
export const streamIdleMs = 3_600_000;
/** Attempts per idempotent request, so that one that crashes pods cannot reach all of them. */
export const sendsMax = 3;
/** How long an idle connection to a pod is reused. A POST fails if it crosses the server's closing of the connection. */
export const podIdleMs = {
  /** gunicorn closes after 2 s, without announcing that. */
  http1: 1_000,
  /** For a server that announces its timeout in `Keep-Alive`; undici stays 2 s below that timeout. */
  announcedMax: 4_000,
  /** Apache and Hypercorn close after 5 s. */
  http2: 4_000,
} as const;
/** A request that has passed this many gateways is in a routing loop. */
export const hopsMax = 10;
/** How long requests in flight may take to finish on shutdown. */
export const drainMs = 10_000;
/** The maximum total size of a message's headers. */
export const headBytesMax = 64 * 1_024;
/** The longest name in DNS. The work to find a host's wildcards grows with the square of its length. */
export const hostnameMax = 253;
/** How long a namespace keeps a hostname that it no longer names. It outlasts a reinstallation and a holiday. */
export const hostnameHoldMs = 30 * 24 * 3_600_000;
/** The records of hostnames share a ConfigMap of 1 MiB. Beyond these sizes, a host is owned only while it is named. */
export const hostnameRecordBytesMax = { namespace: 96 * 1_024, all: 960 * 1_024 } as const;
/** Concurrent mirrored requests; more are skipped. */
export const mirrorsMax = 200;
/** Larger bodies are not mirrored, because a mirrored body is buffered in memory. */
export const mirrorBytesMax = 1_048_576;
/** Debounce delay for recomputing the configuration. */
export const settleMs = 20;
/** Debounce delay for status updates and events. */
export const reportDelayMs = 500;
/** The delay before a Gateway's Service is written or its port is bound again, after a failure. */
export const retryMs = 5_000;
/** How long startup waits for the Gateway API informers to sync. */
export const firstListsMs = 3_000;
/** The maximum number of instructions in one compiled regular expression. */
export const patternStepsMax = 500;
/** The maximum length of a path, header or query value that a Gateway API regular expression can match. */
export const patternTextMax = 4_096;
/**
 * The regular expression budget of one request: instruction count multiplied by input length, summed over all
 * expressions tried.
 */
export const matchCostMax = 500_000;
/** The maximum number of regular expression paths in one Ingress, which bounds the time to compile it. */
export const patternsPerIngressMax = 500;
/** Password checks that may be queued per Secret; more get 429. */
export const passwordChecksMax = 64;
/**
 * The maximum combined size of a basic authentication user name and password. The cost of MD5-crypt grows
 * with the length.
 */
export const credentialBytesMax = 512;
/** Event messages are truncated to this length. */
export const eventMessageMax = 1_024;
/**
 * The buffer limit of an HTTP/2 connection, above which Node.js resets new streams and stops receiving. The default of
 * 10 MB is too low, because each stream may buffer a chunk to send, and a window of unread data.
 */
export const sessionMegabytesMax = 256;
/** Streams per connection to a pod. If they all stall, they stay below `sessionMegabytesMax`, and hold up no others. */
export const podStreamsMax = 500;

/** Limits for querying a node's service proxy for the original client IP of a masqueraded connection. */
export const clientLookup = {
  /** The longest that a client IP lookup may delay a request. It allows for one lost SYN. */
  timeoutMs: 2_000,
  /** After a failed client IP lookup, that node is not queried again for this long. */
  retryMs: 1_000,
  /** The idle timeout of a connection to a node's service proxy. It is below that server's keep-alive timeout of 90 s. */
  idleMs: 60_000,
  socketsMax: 32,
  responseMax: 200,
} as const;

/** The `spec.tls` entries of an Ingress that are tried for a host which none lists. Each costs memory for every such host. */
export const unlistedHostSecretsMax = 16;

/** The TLS Secrets of a namespace that are missing or not of type `kubernetes.io/tls`. Each costs a watch of the API server. */
export const untypedSecretsPerNamespaceMax = 50;

/** Bounds the cache of which hosts have a certificate, because clients choose the names below a wildcard. */
export const certifiedHostsMax = 10_000;

/** How many status codes of one site get a series. Further ones count by their class, such as `5xx`. */
export const statusCodesMax = 32;
/** How long a site's new figures wait for the next write, unless it fails. */
export const trafficWriteMs = 60_000;
/** How many sites' figures one gateway writes after a period, and how long one write may take. The others wait their turn. */
export const trafficWrites = { max: 30, timeoutMs: 5_000 } as const;
/** How many URLs with a server error are remembered for each site, and for how long: a scanner may return. */
export const failedUrls = { max: 256, keptMs: 10 * 60_000 } as const;
/** Errors of this many clients in one period are not a scanner's. */
export const visitorsMin = 3;
/** How many of the backends that gave errors are published. */
export const failingAddressesMax = 4;
