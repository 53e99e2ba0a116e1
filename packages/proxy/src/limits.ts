import { assert } from '@flotilla/base';

/** How long one endpoint may take to accept while others are left to try; a vanished host never answers. */
export const connectTimeoutMs = 1_000;
/** The same for the last one, where waiting for a lost SYN to be sent again is all that is left. */
export const lastConnectTimeoutMs = 5_000;
/** Connections relayed by one rule at a time. */
export const connectionsPerRuleMax = 10_000;
/** Finds peers whose host vanished without FIN or RST. */
export const keepAliveDelayMs = 30_000;
/** Clients remembered by one rule with session affinity; the one unseen for longest is forgotten first. */
export const affinityClientsMax = 10_000;
/** UDP clients of one rule; beyond it the one unseen for longest is forgotten. */
export const udpSessionsMax = 4_096;
/** A UDP client that says nothing for this long is forgotten (Linux conntrack keeps 30 s to 120 s). */
export const udpIdleMs = 60_000;
/** How long the kernel remembers TCP connections on which nothing is said, by their state: Kubernetes' numbers. */
export const flowTimeoutsSeconds = { close_wait: 3_600, established: 86_400 };
/** Changes that come in a burst are applied together, at most this often. */
export const syncIntervalMinMs = 100;
/** Rules that could not be applied, and routes, are tried again within these limits. */
export const retryBackoff = { baseMs: 100, maxMs: 30_000 };
/** Somebody may remove our rules and routes behind our back; they are put back this often. */
export const resyncMs = 60_000;
/** A sync that takes longer makes the proxy unhealthy, as in Kubernetes. */
export const syncStuckMs = 120_000;
/** `ip` answers in milliseconds; `nft` needs about a second for 50,000 endpoints, and more on a busy machine. */
export const commandTimeoutMs = 30_000;
/** Where the holder of a service range listens, on the range's network address. kube-proxy's own metrics port, which is free here. */
export const claimPort = 10_249;
/** Tag of our routes (`proto 70`), so that nobody else's are ever touched. */
export const routeProtocol = 70;

assert(syncIntervalMinMs < syncStuckMs, 'a sync may start before it counts as stuck');
/** While pods wait for their policies, the proxy checks this often whether it may list them at all. */
export const policiesWaitMs = 10_000;
/** How often a table of ours is looked for at most. */
export const tableCheckMs = 50_000;
/** Kernels before 6.2 need a moment to notice that a chain is not used any more. */
export const chainReleaseMs = 1_000;
assert(tableCheckMs < resyncMs, 'a resync must check that the tables exist');

/** Where packets between nodes that are no neighbours travel: the network interface, and the UDP port that Linux has for VXLAN. */
export const overlayTunnel = 'flotilla.vxlan';
export const overlayPort = 8_472;

/** After this long, rules that the kernel rejected are sent again, although their object has not changed. */
export const rejectedRetryMs = 600_000;
/** Addresses and ports of one Service times its endpoints. More would delay the updates of all other Services. */
export const serviceEntriesMax = 250_000;
/** With session affinity, each endpoint needs a set and a chain, which cost about as much as this many entries. */
export const affinityEntryCost = 25;
/** nftables rules for one direction of one NetworkPolicy. More would delay the updates of all other policies. */
export const policyRulesMax = 10_000;
