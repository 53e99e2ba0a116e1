const burst = 40;
const delayMs = 1_000;

interface DelayingQueue {
  addAfter(key: string, delayMs: number): void;
}

/**
 * Rate-limits the syncs of a Service whose endpoints keep changing while its pods do not. This prevents a hot loop
 * with a controller or mutating webhook that undoes every write.
 */
export class ContentionLimiter {
  readonly #queue: DelayingQueue;
  readonly #exists: (key: string) => boolean;
  readonly #counts = new Map<string, number>();

  constructor(queue: DelayingQueue, exists: (key: string) => boolean) {
    this.#queue = queue;
    this.#exists = exists;
  }

  /** Records a change to these Services or their pods, and returns the keys. */
  reset(keys: readonly string[]): readonly string[] {
    for (const key of keys) this.#counts.delete(key);
    return keys;
  }

  /** Records a change to these Services' endpoints. Returns the keys to sync now, and enqueues the others with a delay. */
  admit(keys: readonly string[]): readonly string[] {
    return keys.filter((key) => {
      const count = (this.#counts.get(key) ?? 0) + 1;
      if (this.#exists(key)) this.#counts.set(key, count);
      if (count > burst) this.#queue.addAfter(key, delayMs);
      return count <= burst;
    });
  }
}
