import type { Clock } from '@flotilla/base';

const firstMs = 1_000;
const lastMs = 15 * 60_000;
/** A node's backoff is reset after this long without a failure. */
const resetAfterMs = 2 * lastMs;

interface Failure {
  readonly atMs: number;
  readonly delayMs: number;
}

/** Exponential backoff per node for replacing failed daemon pods. */
export class FailureBackoff {
  readonly #clock: Clock;
  readonly #failures = new Map<string, Failure>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Sorts items by their last failure: those without one first, and the most recent last. */
  failedLast<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
    return items
      .map((item) => ({ item, atMs: this.#failures.get(keyOf(item))?.atMs ?? -1 }))
      .sort((a, b) => a.atMs - b.atMs)
      .map(({ item }) => item);
  }

  /**
   * Checks whether the failed pod for this key may be replaced now. If so, records the failure and increases
   * the backoff.
   * @returns the remaining backoff in milliseconds, or 0 if the pod may be replaced
   */
  next(key: string): number {
    const nowMs = this.#clock.monotonicMs();
    for (const [known, { atMs }] of this.#failures) {
      if (nowMs - atMs <= resetAfterMs) break;
      this.#failures.delete(known);
    }
    const last = this.#failures.get(key);
    if (last !== undefined && nowMs - last.atMs < last.delayMs) return last.atMs + last.delayMs - nowMs;
    this.#failures.delete(key); // reinserting the key keeps the map ordered by failure time
    this.#failures.set(key, { atMs: nowMs, delayMs: last === undefined ? firstMs : Math.min(lastMs, 2 * last.delayMs) });
    return 0;
  }
}
