export type Task<T> = () => Promise<T>;

export interface Tasks<T> {
  /** Tasks that need every core. They run first, one at a time. */
  readonly exclusive?: readonly Task<T>[];
  /** Tasks that each run a cluster with several control planes, which keeps more than one core busy. */
  readonly large?: readonly Task<T>[];
  /** Tasks that each run a small cluster. */
  readonly heavy?: readonly Task<T>[];
  readonly light?: readonly Task<T>[];
}

/**
 * Runs tasks on `workers` workers. Half of them start with the `large` tasks (clusters with several control
 * planes); the others take those only when nothing else is left. One extra worker takes only `light` tasks,
 * to use the CPU time that clusters leave idle, and a second one joins it when the last cluster has stopped. No
 * task starts after the signal aborts.
 */
export async function runTasks<T>(
  { exclusive = [], large = [], heavy = [], light = [] }: Tasks<T>,
  workers: number,
  signal: AbortSignal,
): Promise<T[]> {
  const largeQueue = large.values();
  const heavyQueue = heavy.values();
  const lightQueue = light.values();
  const results: T[] = [];
  for (const task of exclusive) if (!signal.aborted) results.push(await task());
  let clustersLeft = large.length + heavy.length;
  const work = async (...queues: readonly Iterable<Task<T>>[]): Promise<void> => {
    for (const queue of queues)
      for (const task of queue) {
        if (signal.aborted) return;
        results.push(await task());
        if (queue !== lightQueue && --clustersLeft === 0) await Promise.all([work(lightQueue), work(lightQueue)]);
      }
  };
  const worker = (index: number): Promise<void> =>
    index % 2 === 0 ? work(largeQueue, heavyQueue, lightQueue) : work(heavyQueue, lightQueue, largeQueue);
  await Promise.all([...Array.from({ length: workers }, (_, index) => worker(index)), work(lightQueue)]);
  return results;
}
