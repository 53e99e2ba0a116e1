import { type Clock, sleep } from '@flotilla/base';
import { isTransientError } from '@flotilla/client';

export interface Pace {
  /** How many requests run at a time: on a slow API, at first, and on a fast API. */
  readonly atOnce: { readonly min: number; readonly first: number; readonly max: number };
  /** A batch that takes longer shows that the API is slow. */
  readonly slowMs: number;
}

const attemptsMax = 3;
const retryPauseMs = 1_000;

/**
 * Sends one request for each item, in batches that grow while the API keeps up and shrink when it does not. A request that
 * fails with a transient error is repeated after the others.
 * @returns the results in the order of the items
 */
export async function paced<T, R>(
  items: readonly T[],
  request: (item: T) => Promise<R>,
  { atOnce, slowMs }: Pace,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<readonly PromiseSettledResult<R>[]> {
  const results: PromiseSettledResult<R>[] = [];
  const waiting = items.map((item, index) => ({ item, index, attempt: 1 }));
  for (let size = atOnce.first; waiting.length > 0 && !signal.aborted;) {
    const startMs = clock.monotonicMs();
    let hasFailed = false;
    const batch = waiting.splice(0, size).map(async ({ item, index, attempt }) => {
      try {
        results[index] = { status: 'fulfilled', value: await request(item) };
      } catch (reason) {
        results[index] = { status: 'rejected', reason };
        if (!isTransientError(reason) || attempt === attemptsMax) return;
        hasFailed = true;
        waiting.push({ item, index, attempt: attempt + 1 });
      }
    });
    await Promise.all(batch);

    const isStrained = hasFailed || clock.monotonicMs() - startMs > slowMs;
    size = isStrained ? Math.max(atOnce.min, Math.ceil(size / 2)) : Math.min(atOnce.max, size * 2);
    if (hasFailed) await sleep(clock, retryPauseMs);
  }
  return results;
}
