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
