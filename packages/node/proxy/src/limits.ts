import { assert } from '@flotilla/base';

/** Connect timeout while other endpoints remain to be tried; a dead host never responds. */
export const connectTimeoutMs = 1_000;
/** Connect timeout for the last endpoint, long enough for a lost SYN to be retransmitted. */
export const lastConnectTimeoutMs = 5_000;
/** The most concurrent connections to one Service address and port in userspace mode. */
export const connectionsPerRuleMax = 10_000;
/** TCP keepalive delay, to detect peers that vanished without a FIN or RST. A short one would reset connections in a brief outage. */
export const keepAliveDelayMs = 600_000;
/** Session affinity entries per rule; the least recently used is evicted first. */
export const affinityClientsMax = 10_000;
/** UDP sessions per rule; the least recently used is evicted first. */
export const udpSessionsMax = 4_096;
/** Idle timeout of a UDP session. Linux conntrack uses 30 s to 120 s. */
export const udpIdleMs = 60_000;
/** conntrack timeouts for idle TCP connections, by state; kube-proxy's defaults. */
export const flowTimeoutsSeconds = { close_wait: 3_600, established: 86_400 };
/** The size of the conntrack table; kube-proxy's defaults. `max` caps only the scaling by cores. */
export const conntrackEntries = { perCore: 32_768, min: 131_072, max: 1_048_576, perBucket: 4 };
/** How often the host's addresses are compared with the CIDRs of `--nodeport-addresses`. */
export const addressPollMs = 1_000;
/** Minimum interval between syncs, which batches bursts of changes. */
export const syncIntervalMinMs = 100;
/** Backoff for retrying failed rules and routes. */
export const retryBackoff = { baseMs: 100, maxMs: 30_000 };
/** Full resync interval, which restores rules and routes that another program removed. */
export const resyncMs = 60_000;
/** A sync that takes longer makes the proxy unhealthy, as in Kubernetes. */
export const syncStuckMs = 120_000;
/**
 * The timeout for host commands. `ip` takes milliseconds; `nft` takes about a second for 50,000 endpoints,
 * more under load.
 */
export const commandTimeoutMs = 30_000;
/**
 * The port that a `RangeClaim` binds on the Service CIDR's network address. It is kube-proxy's
 * metrics port, which is unused on that address.
 */
export const claimPort = 10_249;

assert(syncIntervalMinMs < syncStuckMs, 'a sync may start before it counts as stuck');
/** While pod traffic is blocked, how often the proxy checks that it may list NetworkPolicies. */
export const policiesWaitMs = 10_000;
/** How long a sync waits for `conntrack`, which then continues in the background. */
export const staleFlowsWaitMs = 2_000;
/** Minimum interval between periodic checks that a table is still the one that was written. */
export const tableCheckMs = 50_000;
/** Delay before deleting a flushed chain, which kernels before 6.2 briefly report as in use. */
export const chainReleaseMs = 1_000;
assert(tableCheckMs < resyncMs, 'a resync must check that the tables exist');

/** After a change of the host's links or routes, the wait for those that follow it. */
export const hostSettleMs = 500;
/** How often kernel settings are read, which report no changes. */
export const sysctlPollMs = 5_000;

/** After this long, rules that the kernel rejected are sent again, although their object has not changed. */
export const rejectedRetryMs = 600_000;
/**
 * Limit per Service on addresses × ports × endpoints. More would delay the updates of all other
 * Services.
 */
export const serviceEntriesMax = 250_000;
/** With session affinity, each endpoint needs a set and a chain, which cost about as much as this many entries. */
export const affinityEntryCost = 25;
/** nftables rules for one direction of one NetworkPolicy. More would delay the updates of all other policies. */
export const policyRulesMax = 10_000;

/** How soon the kubelet learns that NetworkPolicies are no longer enforced, or are again. */
export const enforcementReportMs = 5_000;

/** How often an event such as `NotEnforced` is repeated. Events expire, and `flotilla why` reports only recent ones. */
export const notEnforcedRepeatMs = 600_000;

/** Probes of this node's DNS server and gateway. The period is below the second for which a stopping one keeps serving. */
export const localAddonProbe = { periodMs: 500, timeoutMs: 3_000 } as const;

/** The host's end of the link to the network namespace from which the proxy probes the pod network. */
export const probeLink = 'pod-probe';
/** A round with a missing reply is repeated after `retryMs`. A fault is reported after 15 s of those, so within 25 s of its start. */
export const probeTimes = { periodMs: 10_000, retryMs: 2_500, failedRounds: 6 } as const;
/** Cluster DNS takes up to 5 s to give up on its upstream resolvers. `offlineMs` applies while they have never responded. */
export const upstreamProbeTimes = { periodMs: 10_000, confirmMs: 1_000, retryMs: 5_500, offlineMs: 30_000, failures: 3 } as const;

/** How long the probes rely on the pods' MTU that they have read, which takes a process. */
export const probeMtuAgeMsMax = 30_000;

export const wireguardTimes = {
  /** How often handshakes are read, and peers probed. It is also each candidate endpoint's turn: two handshake attempts. */
  pollMs: 10_000,
  /** Below the 30 s after which many NATs forget a UDP flow. */
  keepaliveSeconds: 15,
  /** A session expires after 180 s, and the next keepalive then starts a handshake. */
  handshakeAgeMsMax: 205_000,
  /** For this long, a new peer's handshake is polled more often. */
  settleMs: 20_000,
} as const;
/** Clouds give their machines jumbo frames, which end at the provider's border. */
export const internetMtu = 1_500;
/** WireGuard adds 60 bytes over IPv4. The rest leaves room for PPPoE on the way. */
export const wireguardOverheadBytes = 80;

/** The checks of other nodes, which decide whether Services avoid them. A lost node is avoided after 1 to 1.75 s. */
export const peerChecks = {
  periodMs: 750,
  /** A check ends at the first answer. With 5 % loss in each direction, all ten attempts fail once in 10^10 checks. */
  burst: { attempts: 10, gapMs: 100 },
  /** For an avoided address that missed its last check. It waits almost 3 s, so that a congested link is not given up. */
  recheck: { attempts: 6, gapMs: 450 },
  /** After this many unanswered attempts to reach a node's pods, its host is checked too, and UDP probes are sent. */
  suspicionAttempts: 2,
  /** How many of its pods are asked too, and after how many unanswered attempts. Even a recheck asks in both ways. */
  pods: { max: 3, kernelsAt: [3, 6], applicationsAt: [5, 8] },
  /** Silent checks (11 s) before a node that has never answered is avoided: its routes or its handshake may be on their way. */
  firstContact: 8,
  /** Silent checks (30 s) after which connections are reset. TCP rides out a shorter outage. */
  giveUp: 11,
  /** Silent checks (60 s) after which a deleted Node is no longer checked. */
  forget: 21,
  /** Answered checks in a row before a node is used again: 3 s, doubled by each relapse up to 48 s. */
  recovery: { min: 4, max: 64 },
  /** Answered checks in a row (5 min) after which a loss is no relapse. */
  stable: 400,
  /** Checks per period beyond those of the closely watched nodes: of suspects, and of the rest in turn. */
  suspectsMax: 16,
  othersMax: 1,
} as const;

/** Linux answers one unexpected segment per connection in 500 ms. The rule's elements expire in case the proxy dies meanwhile. */
export const connectionResets = { prompts: 3, gapMs: 600, expirySeconds: 30 } as const;
/** System calls on conntrack entries or raw sockets between two turns of the event loop: a few milliseconds. */
export const callsPerTurn = 256;
