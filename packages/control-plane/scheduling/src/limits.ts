/** How long a pod waits for its volumes to be bound before it is scheduled again. */
export const volumeTimeoutMs = 600_000;
/** The maximum score of one plugin, before weighting. */
export const nodeScoreMax = 100;
/**
 * The maximum number of entries in the log of node changes, and in the cache of cluster-wide pod counts,
 * where pods with the same constraints share an entry.
 */
export const changesKeptMax = 2_048;
export const countsKeptMax = 64;
/** The number of distinct sets of pod scheduling requirements for which filter and score results are cached. */
export const shapesMax = 64;
/** Minimum number of preemption candidates: an absolute count, and a percentage of the nodes. */
export const preemptionCandidatesMin = 100;
export const preemptionCandidatesPercent = 10;

/** The API's limits on a ResourceClaim: its devices, its consumers, and the subrequests of one request. */
export const devicesPerClaimMax = 32;
export const consumersPerClaimMax = 256;
export const subrequestsMax = 8;
/** How many steps the allocator may take for one pod on one node. A step is one comparison, or one unit of CEL cost. */
export const allocationStepsMax = 1_000_000;
/**
 * After this many times `allocationStepsMax` in one cycle, each remaining node gets `allocationStepsMin`, which suffices for a simple claim.
 * A cycle blocks the event loop, and so the renewal of the leader's Lease.
 */
export const cycleAllowance = 5;
export const allocationStepsMin = 10_000;
/** How many CEL selectors keep their programs and results. */
export const selectorsCachedMax = 512;
/** How long a pod waits for a driver to attach its devices before they are chosen again, as in Kubernetes. */
export const deviceBindingTimeoutMs = 600_000;
/** How often the write of an allocation is repeated after a conflict, within one scheduling attempt. */
export const claimConflictsMax = 4;
export const claimRetry = { baseMs: 200, maxMs: 10_000 } as const;
/** How often a wait for the cache of claims checks its progress, which a relist can advance without an event. */
export const claimCachePollMs = 1_000;
