import { assert } from '@flotilla/base';

/** What a datagram may hold for a client that says nothing of it (RFC 1035 §2.3.4). */
export const plainDatagramBytes = 512;
/** The most that one datagram of IPv4 carries. */
export const datagramBytesMax = 65_507;
/** TCP connections of clients at a time, on each address; a further one takes the place of the one that has been silent for longest. */
export const connectionsMax = 1_000;
/** A connection without a question for this long is closed, as by CoreDNS. */
export const connectionIdleMs = 8_000;
/** Questions of one connection that are being answered; until one is, no more is read. */
export const connectionQueriesMax = 100;
/** Questions that wait for upstream servers; more are refused, as kubeadm's `max_concurrent` has it. */
export const upstreamQueriesMax = 1_000;
/** How long one upstream server may take, and all of them together: resolvers of C libraries wait 5 s. */
export const upstreamAnswerMs = 2_000;
export const upstreamTotalMs = 5_000;
/** An upstream server that failed this often in a row is asked last, for so long. */
export const upstreamFailuresMax = 2;
export const upstreamRestMs = 10_000;
/** Answers remembered, and denials; the oldest goes first. */
export const cachedAnswersMax = 10_000;
/** No answer of an upstream server is forgotten sooner, as in CoreDNS; a failure is remembered as long. */
export const cacheTtlMinSeconds = 5;
/** Aliases that lead to aliases. */
export const aliasesMax = 8;
/** Of a snippet in `coredns-custom`: nested blocks, directives, and the servers of one `forward` (as in CoreDNS). */
export const blockDepthMax = 4;
export const snippetDirectivesMax = 1_000;
export const forwardServersMax = 15;
/** How long readiness waits for `coredns-custom`. A server that may not read it must still become ready. */
export const customConfigWaitMs = 10_000;

assert(upstreamAnswerMs < upstreamTotalMs, 'the query timeout must leave time for a second upstream server');

/** Addresses times ports of one EndpointSlice. A larger one gets no SRV records: building them would stall all queries. */
export const sliceTargetsMax = 100_000;
