export interface QueueTiming {
  /** The backoff after the first failed attempt. It doubles up to `maxBackoffMs`. */
  readonly initialBackoffMs: number;
  readonly maxBackoffMs: number;
  /** An unschedulable pod is retried after this long without an event, in case a queueing hint is wrong. */
  readonly unschedulableMaxMs: number;
}

export const defaultTiming: QueueTiming = { initialBackoffMs: 1_000, maxBackoffMs: 10_000, unschedulableMaxMs: 5 * 60_000 };
/** Interval of the check for `unschedulableMaxMs`, while there are unschedulable pods. */
export const unschedulableFlushMs = 30_000;
/** Maximum number of binding requests in flight. Scheduling pauses at this limit. */
export const bindingsInFlightMax = 64;
/** Maximum number of victims that one preemption evicts concurrently. */
export const evictionsInFlightMax = 16;
/** Backoff between retries of a binding whose response was lost. */
export const bindingBackoff = { baseMs: 100, maxMs: 5_000 };
/** The delays between attempts to write a pod's status, while the API server is unavailable. */
export const statusRetriesMs = [200, 1_000, 5_000];
/** Pods scheduled in a row before yielding to the event loop. */
export const podsPerTurnMax = 16;
/** Clusters up to this size are searched completely. */
export const feasibleNodesMin = 100;
/** Minimum percentage of nodes to find feasible, however large the cluster. */
export const feasiblePercentMin = 5;
