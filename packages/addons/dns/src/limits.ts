import { assert } from '@flotilla/base';

/** The maximum UDP message size for clients without EDNS (RFC 1035 §2.3.4). */
export const plainDatagramBytes = 512;
/** The maximum UDP payload over IPv4. */
export const datagramBytesMax = 65_507;
/** Concurrent TCP connections per listen address. Above it, the longest idle one is closed. */
export const connectionsMax = 1_000;
/** Idle timeout of a TCP connection, as in CoreDNS. */
export const connectionIdleMs = 8_000;
/** Queries in flight per TCP connection. Reading pauses at this limit. */
export const connectionQueriesMax = 100;
/** Concurrent upstream queries; more get REFUSED. Matches kubeadm's `max_concurrent`. */
export const upstreamQueriesMax = 1_000;
/** Timeouts for one upstream attempt and for all attempts. libc resolvers wait 5 s. */
export const upstreamAttemptTimeoutMs = 2_000;
export const upstreamTotalMs = 5_000;
/** A server with this many consecutive failures is tried last for `upstreamCooldownMs`. */
export const upstreamFailuresMax = 2;
export const upstreamCooldownMs = 10_000;
/** Cache entries per kind (success and denial). The oldest is evicted first. */
export const cachedAnswersMax = 10_000;
/** The minimum cache TTL, as in CoreDNS. Server failures are cached for this long. */
export const cacheTtlMinSeconds = 5;
/** The maximum length of a CNAME chain. */
export const aliasesMax = 8;
/**
 * Limits per `coredns-custom` snippet: block depth, directives, and servers per `forward` (as in
 * CoreDNS).
 */
export const blockDepthMax = 4;
export const snippetDirectivesMax = 1_000;
export const forwardServersMax = 15;
/** How long readiness waits for `coredns-custom`. A server that may not read it must still become ready. */
export const customConfigWaitMs = 10_000;

assert(upstreamAttemptTimeoutMs < upstreamTotalMs, 'the query timeout must leave time for a second upstream server');

/**
 * The limit on an EndpointSlice's address count multiplied by its port count. A slice above it gets no SRV
 * records, because building them would stall all queries.
 */
export const sliceTargetsMax = 100_000;

/** How often the host's own addresses are listed again. */
export const addressPollMs = 5_000;
