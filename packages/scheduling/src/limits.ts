/** So long a pod waits for its volumes, before another node is tried. */
export const volumeTimeoutMs = 600_000;
/** Scores of one plugin lie between 0 and this, before its weight. */
export const nodeScoreMax = 100;
/** Changes of nodes that are remembered for those who count over all nodes, and for how many kinds of pods such counts are kept. */
export const changesKeptMax = 2_048;
export const countsKeptMax = 64;
/** Shapes of pods for which it is remembered which nodes suit. */
export const shapesMax = 64;
/** Nodes on which preemption is tried: at least this many, or this part of all (percent). */
export const preemptionCandidatesMin = 100;
export const preemptionCandidatesPercent = 10;
