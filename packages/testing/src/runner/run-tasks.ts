export type Task<T> = () => Promise<T>;

/**
 * Runs tasks on `workers` workers, heavy ones first. One more worker takes only light tasks, and so uses the CPU time that heavy
 * ones leave while they wait. No task starts after the signal aborts.
 */
export async function runTasks<T>(
  { heavy = [], light = [] }: { readonly heavy?: readonly Task<T>[]; readonly light?: readonly Task<T>[] },
  workers: number,
  signal: AbortSignal,
): Promise<T[]> {
  const [heavyQueue, lightQueue] = [heavy.values(), light.values()];
  const results: T[] = [];
  const work = async (...queues: readonly Iterable<Task<T>>[]): Promise<void> => {
    for (const queue of queues)
      for (const task of queue) {
        if (signal.aborted) return;
        results.push(await task());
      }
  };
  await Promise.all([...Array.from({ length: workers }, () => work(heavyQueue, lightQueue)), work(lightQueue)]);
  return results;
}
