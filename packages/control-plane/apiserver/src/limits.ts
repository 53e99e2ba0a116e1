import { assert } from '@flotilla/base';

/** The maximum size of a request body, as in Kubernetes. Larger bodies get 413. */
export const bodyBytesMax = 3 * 1024 * 1024;
/** How long a rejected body is drained, so that the client can read the response; the same as Go's HTTP server. */
export const lingerMs = 500;
/** Deeper JSON or YAML is rejected: no kind nests this deep, and recursion must not exhaust the stack. */
export const bodyDepthMax = 512;
/**
 * The maximum number of nested objects in a request body, which is more than the store could hold. It bounds
 * CPU time: an object can be three bytes long yet take microseconds to default and validate.
 */
export const bodyObjectsMax = 250_000;

/**
 * The maximum size of the request line plus headers; larger requests get 431. It fits a bearer token, a
 * selector and a continue token.
 */
export const headerBytesMax = 64 * 1024;
/** Total length of a response's warnings, above which each is truncated; as in Kubernetes. */
export const warningCharactersMax = 4 * 1024;
export const cutWarningCharacters = 256;
/** Header fields per HTTP/2 request. */
export const headerFieldsMax = 1_000;
/** HTTP/2 flow-control window per stream, as in Kubernetes. */
export const streamWindowBytes = 256 * 1024;
/** The value used when `--http2-max-streams-per-connection` is 0, as in Kubernetes. */
export const streamsByDefault = 100;
/** Memory that Node.js may use per HTTP/2 connection; above it, new streams are rejected. */
export const sessionMemoryMebibytes = 64;
/** Idle timeout of an HTTP/2 connection, as in Kubernetes. */
export const idleSessionMs = 90_000;
/** Silence before TCP keepalive probes a client, as in Kubernetes. Node.js gives up 10 s later, so this is the outage that a session survives. */
export const tcpKeepAliveMs = 180_000;
/** How long a client may leave the HTTP/2 RST_STREAM frame of a failed response unread before its connection is closed. */
export const resetWaitMs = 5_000;
/** The maximum length of a request's path and query. Longer requests get 414. */
export const urlBytesMax = 32 * 1024;
/** How long a client may take to send its headers and its body: stops slow-loris clients. */
export const headersTimeoutMs = 30_000;
export const requestBodyTimeoutMs = 60_000;
/**
 * Idle timeout of a keep-alive connection. It exceeds the idle timeouts of clients and load balancers, so
 * that they close the connection first.
 */
export const keepAliveTimeoutMs = 120_000;
/**
 * How much work one FlowSchema may start per event loop iteration, in API Priority and Fairness seats. A
 * lower limit would shrink the store's write batches.
 */
export const seatsPerIterationMax = 32;
/** How many queued connections are accepted before waiting requests start again. Each may begin a TLS handshake. */
export const acceptsInRowMax = 32;
/** The 429 responses that may wait for their turn. Further ones are sent immediately. */
export const waitingRejectionsMax = 10_000;

/** `--max-requests-inflight` and `--max-mutating-requests-inflight`: Kubernetes' defaults. */
export const readsInFlightMax = 400;
export const writesInFlightMax = 200;
export const retryAfterSeconds = 1;

/** The size above which a response is compressed if the client accepts gzip, as in Kubernetes. */
export const gzipBytesMin = 128 * 1024;

/** A watch without a timeout gets a random one in this range, which spreads watches across API servers. */
export const watchTimeoutMinMs = 30 * 60_000;
export const watchTimeoutMaxMs = 60 * 60_000;
/**
 * How long a watch client may stop reading, with its send buffer full, before it is disconnected. The client
 * then resumes or relists.
 */
export const readerStallMs = 30_000;
/** A buffered response is written in slices of this size, so that a stalled reader is detected. */
export const responseSliceBytes = 256 * 1024;
/** Unsent bytes of one watcher's WebSocket beyond which no more events are taken from its queue. */
export const watchBufferBytesMax = 64 * 1024;

/** Timeout of requests other than watches and streams. */
export const requestTimeoutMs = 60_000;
/** How long a request waits for RBAC roles to load at startup before the client is asked to retry. */
export const startupWaitMs = 5_000;
/** How long requests in flight may take after SIGTERM before their connections are closed. */
export const shutdownDrainMs = 10_000;
/** How long the store may be unreachable at startup before the process exits. */
export const storeConnectTimeoutMs = 60_000;
export const storeRetryMs = 500;

/** How long verified tokens are cached, and so how long a revoked token can still work. */
export const tokenCacheTtlMs = 10_000;
/** How often watches and streams are checked, and so how long one outlasts its credential or permission. */
export const sessionCheckMs = 2_000;
export const tokenCacheEntriesMax = 4_096;
/** Parsed Accept headers to cache. */
export const acceptCacheEntriesMax = 256;

/** How long a successful store health check is cached, so that many probes cost one request. */
export const storeHealthTtlMs = 500;
/**
 * Timeout of one store connectivity check at startup. It outlasts the store client's retries (5 s, plus 2 s
 * for the last attempt), so that the client's error can name the cause, such as an untrusted certificate.
 */
export const storeProbeTimeoutMs = 8_000;

/**
 * Timeout of a store member's ComponentStatus probe. `flotilla why` reports a member that misses it as down, so it allows
 * for a TLS handshake and a read through the leader on busy hosts.
 */
export const memberProbeTimeoutMs = 4_000;

/** Timeout of any other ComponentStatus probe, and how much of its response is shown. */
export const componentProbeTimeoutMs = 2_000;
export const componentResponseBytesMax = 10_240;

/** Sync period of extension-apiserver-authentication, and how long an expired CA stays in it; as in Kubernetes. */
export const authenticationInfoCheckMs = 60_000;
export const expiredCaGraceMs = 5 * 60_000;

/**
 * The renewal period and TTL of the lease that keeps an API server in the endpoints of the kubernetes
 * Service; Kubernetes uses 10 s and 15 s. The margin between period and TTL covers a failover to another
 * store member.
 */
export const apiServerLeaseRenewMs = 3_000;
export const apiServerLeaseTtlSeconds = 10;
export const apiServerLeaseRetryMs = 500;
/**
 * After startup or a store outage, how long an API server waits for its peers to renew their leases
 * before it removes their endpoints.
 */
export const apiServerRecoveryMs = 5_000;
/**
 * How long a stopping server accepts connections after leaving the kubernetes Service, so that
 * Service proxies see the change first.
 */
export const leavePropagationMs = 500;
assert(apiServerLeaseTtlSeconds * 1_000 > apiServerLeaseRenewMs, 'an API server renews its lease before it expires');

/** Timeout for connecting to a kubelet and receiving its response headers; the body may stream indefinitely. */
export const kubeletHeadersTimeoutMs = 30_000;

/**
 * The maximum number of adjacent watch cache objects whose JSON is joined into one block that list responses
 * share. Changing an object rebuilds its block, about 350 kB for pods.
 */
export const listBlockObjectsMax = 128;
/**
 * Lists are written in chunks of about this size: each chunk costs a system call, and none should be buffered for long. From 128 KiB,
 * glibc would map new pages for each.
 */
export const listChunkBytes = 120 * 1024;
/** How much stored JSON a list or table decodes between two turns of the event loop: a few milliseconds of work. */
export const listDecodedBytesMax = 512 * 1024;
/** The protobuf encodings that are kept for later responses. Half of this holds the pods of a cluster of 500 full nodes. */
export const protobufCacheBytesMax = 256 * 1024 * 1024;
/** Lists and selectors decode only the metadata of a larger object if that suffices, and do not keep its decoded form. */
export const largeObjectBytes = 16 * 1024;

/** Writes of larger objects take turns. Checking this much of a CRD takes about 5 ms. */
export const largeWriteBytes = 64 * 1024;
/** Label and field indexes per watch cache; the least recently used is evicted. */
export const objectIndexesMax = 8;
/**
 * The maximum number of deleted or unbound admission policies and webhook configurations whose compiled
 * CEL expressions are cached.
 */
export const compiledObjectsMax = 1_024;
/**
 * How many written objects the server remembers until their watch events arrive, so that the watch cache need
 * not decode them. Far fewer writes are ever in flight.
 */
export const recentWritesMax = 1_024;
/** Events cached per resource, so that watches can start from a recent revision without the store. */
export const watchWindowEventsMax = 4_096;
/** How many recent events a watch cache keeps regardless of their age, as in kube-apiserver. */
export const watchWindowEventsMin = 100;
/**
 * Minimum retention of cached events beyond `watchWindowEventsMin`: enough for a client to fail
 * over. Keeping more wastes memory under load; the store has them too.
 */
export const watchWindowFreshMs = 10_000;
/** How often watch caches are compared with the store, as in Kubernetes. */
export const cacheCheckPeriodMs = 5 * 60_000;
/** Events queued per watcher. A slower watcher gets 410 Expired and relists, so it blocks no other. */
export const watchQueueEventsMax = 10_000;
/** Objects of a watch's initial list that are encoded per batch. */
export const watchBatchEventsMax = 500;
/**
 * The maximum number of events replayed from the store for a watch that starts before the watch cache's
 * history. Beyond that, relisting is cheaper.
 */
export const watchReplayEventsMax = 10_000;
/** Kubernetes' bookmark period: how stale the resourceVersion of an idle watcher may become. */
export const bookmarkPeriodMs = 60_000;
/** How long before its timeout a watch gets a last bookmark, as in Kubernetes. */
export const lastBookmarkLeadMs = 2_000;
/** How often the default FlowSchemas and priority levels are restored, as in Kubernetes. */
export const flowConfigPeriodMs = 60_000;

/** How long a read waits for its cache to reach the revision it must see: Kubernetes' blockTimeout. */
export const freshWaitMsMax = 3_000;

/** How long a consistent get waits for its cache before it reads the store. Short, because lease renewals have tight deadlines. */
export const getWaitMsMax = 250;
/**
 * Backoff between requests for a watch progress notification from the store, while reads wait for the watch
 * cache to catch up.
 */
export const progressRetryMinMs = 2;
export const progressRetryMaxMs = 64;
/** Page size for filling a cache, or for listing at an older revision. */
export const rangePageObjectsMax = 1_000;
/** The first page is small, because the size of its objects is unknown. Later pages hold about `rangePageBytes`. */
export const rangePageObjectsFirst = 100;
export const rangePageBytes = 4 * 1024 * 1024;
/** A page is decoded without a pause, so a cache's fill starts with even fewer objects: ten large Helm releases are about `rangePageBytes`. */
export const fillPageObjectsFirst = 10;
/** The factor by which a fill's page may exceed the previous one, because a few objects say little about the size of the rest. */
export const fillPageGrowthMax = 10;
export const cacheRetryMinMs = 50;
export const cacheRetryMaxMs = 1_000;

/** How long an object count is cached for metrics and seat estimates, as in Kubernetes. */
export const objectCountFreshMs = 60_000;

/**
 * How often a write is attempted if concurrent requests keep taking its cluster IP or node port, or creating
 * its object first. The client then gets ServerTimeout.
 */
export const updateAttemptsMax = 16;
/** Attempts and delays while waiting for the controller to create a new namespace's `default` ServiceAccount; as in Kubernetes. */
export const defaultAccountAttempts = 10;
export const defaultAccountRetryMinMs = 100;
export const defaultAccountRetryMaxMs = 200;

/** Attempts to update a contended quota before the client gets a conflict. */
export const quotaAttemptsMax = 16;
/** Names tried for one generateName before the client gets an error, as in Kubernetes. */
export const generateNameAttemptsMax = 8;

/** Default lifetime of a service account token. */
export const tokenLifetimeByDefaultSeconds = 3_600;
export const tokenLifetimeMinSeconds = 600;
export const tokenLifetimeMaxSeconds = 2 ** 32;
/** Minimum of `--service-account-max-token-expiration`; with less, clients would renew constantly. */
export const tokenExpirationMinMs = 3_600_000;
/** The requested lifetime that marks a projected token as extendable, and its extended lifetime (KEP-1205). */
export const extendableTokenSeconds = 3_607;
export const extendedTokenSeconds = 365 * 24 * 3_600;
/** How long a token stays valid after the deletionTimestamp of its bound object, for the last requests of a terminating pod. */
export const deletedObjectGraceMs = 60_000;
/** How far the clocks of the API servers that issue and verify tokens may be apart, as in Kubernetes. */
export const tokenClockSkewSeconds = 60;

/**
 * The timeout of a request to an OpenID provider, so that an unresponsive one cannot block API requests, and
 * the delay before discovery is retried.
 */
export const oidcRequestTimeoutMs = 10_000;
export const oidcDiscoveryRetryMs = 10_000;
/**
 * The minimum interval between fetches of an OpenID provider's keys for unknown key IDs, and the age at which
 * cached keys are fetched again.
 */
export const oidcKeysRefreshMinMs = 1_000;
export const oidcKeysMaxAgeMs = 600_000;
/** Tolerated clock skew of an OpenID provider, as in Kubernetes. */
export const oidcClockSkewSeconds = 300;

/** How long a stopping server tries to remove itself from the kubernetes Service; otherwise its lease expires. */
export const leaveTimeoutMs = 2_000;

/** How long Events live: Kubernetes' default of --event-ttl. */
export const eventTtlSeconds = 3_600;
/** How long, and for how many objects, one store lease is reused for objects with a TTL, such as Events; as in Kubernetes. */
export const leaseReuseMs = 60_000;
export const leaseObjectsMax = 1_000;

/** How long the deletion of a CustomResourceDefinition waits for its objects' finalizers before it reports that and retries; as in Kubernetes. */
export const instancesGoneWaitMs = 60_000;
export const instancesGonePollMs = 250;
/** Backoff between attempts to update the status of a CustomResourceDefinition. */
export const crdRetryMinMs = 50;
export const crdRetryMaxMs = 30_000;
/** The maximum size of the result of a CEL `messageExpression`. A longer result is discarded, as in Kubernetes. */
export const ruleMessageBytesMax = 5 * 1024;

/** Default of `--audit-log-maxsize`, the same as in the log rotation library of Kubernetes. */
export const auditFileBytesByDefault = 100 * 1024 * 1024;
/** Defaults of `--audit-log-maxage` and `--audit-log-maxbackup`, as in Kubernetes. */
export const auditRetentionByDefault = { days: 366, files: 100 } as const;
/** A longer client-supplied Audit-ID is truncated, as in Kubernetes. */
export const auditIdCharactersMax = 64;

/**
 * The maximum size of an admission webhook response. Many webhooks echo the request, including `object` and
 * `oldObject`, in addition to their patch.
 */
export const webhookResponseBytesMax = 33_554_432;
/** Clients kept for webhooks, one for each host name and certificate bundle. */
export const webhookClientsMax = 64;
/** Objects and bytes in one ConversionReview. Kubernetes sends one object, so webhooks expect small requests. */
export const conversionBatchObjectsMax = 50;
export const conversionBatchBytesMax = 64 * 1024;
/** Concurrent conversion webhook calls for one list or one batch of watch events. */
export const conversionCallsMax = 4;
/** Largest conversion webhook response. */
export const conversionResponseBytesMax = 134_217_728;
/** Timeout of a conversion webhook, as in Kubernetes. */
export const conversionTimeoutMs = 30_000;
/** Default timeout of an admission webhook, as in Kubernetes. */
export const webhookTimeoutByDefaultMs = 10_000;

/** Timeout of discovery requests to an extension API server, as in Kubernetes. */
export const extensionTimeoutMs = 5_000;
/** Timeout of a download of an extension API server's OpenAPI document, as in Kubernetes. */
export const extensionDownloadTimeoutMs = 60_000;
/** Idle time before TCP keepalive probes a connection to an extension API server. */
export const extensionKeepAliveMs = 30_000;
/** Largest discovery or OpenAPI document of an extension API server. */
export const extensionDocumentBytesMax = 32 * 1024 * 1024;
/** Resync period of the availability checks of extension API servers, as in Kubernetes. */
export const extensionCheckPeriodMs = 30_000;
/**
 * How many endpoints one availability check of an extension API server tries. Kubernetes makes the same
 * number of attempts.
 */
export const extensionCheckEndpointsMax = 5;
/**
 * Backoff after a failed availability check of an extension API server. It is short, because namespace
 * deletion is blocked while that server is unavailable.
 */
export const extensionRetryMinMs = 200;
export const extensionRetryMaxMs = 3_000;
/** Backoff between retries of a failed status update by the API server's own controllers. */
export const statusRetryMinMs = 50;
export const statusRetryMaxMs = 30_000;

/** How long a request may be queued: a quarter of its timeout, up to a minute, as in Kubernetes. */
export const queueWaitShare = 1 / 4;
export const queueWaitMsMax = 60_000;
/** How often seats are redistributed between priority levels, as in Kubernetes. */
export const seatAdjustPeriodMs = 10_000;
/** The most API Priority and Fairness seats that one request takes, as in Kubernetes. */
export const seatsPerRequestMax = 100;
/** How many results of matching a request to a FlowSchema are cached per user. */
export const classifiedPerUserMax = 256;

/** Default timeout of a KMS plugin. This and the following values are those of Kubernetes. */
export const kmsTimeoutByDefaultMs = 3_000;
/** Period of KMS status polls, and the retry delay after a failure. */
export const kmsStatusPeriodMs = 60_000;
export const kmsRetryMs = 10_000;
/** How long a key is used for encryption after the last successful status poll. */
export const kmsKeyUsableMs = 180_000;
/** Cached data encryption key seeds. Each server start and each KMS key rotation generates one. */
export const kmsSeedsMax = 10_000;

/** Default timeout of an authentication or authorization webhook, as in Kubernetes. */
export const reviewTimeoutMs = 30_000;
/** Cached responses per authentication or authorization webhook; the oldest is evicted. */
export const reviewCacheEntriesMax = 8_192;

/** The maximum number of nodes whose kubelet clients are cached. The least recently used client is closed. */
export const kubeletClientsMax = 5_000;
/** A webhook's kubeconfig and the files that it names are reloaded before a request if they were read this long ago. */
export const webhookKubeconfigAgeMsMax = 10_000;

/** What an update may add to an object while the store is full: enough for a status or a deletion, with its managedFields. */
export const fullStoreGrowthBytesMax = 16 * 1_024;

/**
 * The tally of what each user adds to the store. It covers the current period and the one before. A user below `bytesMin`, such as
 * a kubelet after a restart, is not named as the busiest.
 */
export const writerTally = { periodMs: 3_600_000, usersMax: 1_000, bytesMin: 256 * 1_024 };
