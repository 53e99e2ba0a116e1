import type { Clock } from '@flotilla/base';

interface Limits {
  readonly initialMs: number;
  readonly maxMs: number;
  /** How long without a failure resets the backoff. Twice `maxMs` by default. */
  readonly resetMs?: number;
}

interface Entry {
  backoffMs: number;
  lastUpdateMs: number;
}

/**
 * Exponential backoff per key: no delay for the first retry, then `initialMs`, doubling up to
 * `maxMs`. As in Kubernetes it is kept in memory only, so a restarted kubelet retries immediately.
 */
export class RestartBackoff {
  readonly #entries = new Map<string, Entry>();
  readonly #clock: Clock;
  readonly #limits: Limits;

  constructor(clock: Clock, limits: Limits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  /**
   * @param failedAtMs wall-clock time of the last failure
   * @returns the remaining delay in milliseconds; 0 if a retry is allowed now
   */
  remainingMs(key: string, failedAtMs: number): number {
    const entry = this.#entries.get(key);
    if (entry === undefined || this.#expired(entry, failedAtMs)) return 0;
    const sinceMs = this.#clock.wallMs() - failedAtMs;
    // A failure far in the future means that the clock was set back.
    return sinceMs < -this.#limits.maxMs ? 0 : Math.max(0, entry.backoffMs - sinceMs);
  }

  /** The current total delay in milliseconds, for messages. */
  currentMs(key: string): number {
    return this.#entries.get(key)?.backoffMs ?? 0;
  }

  /** Advances the backoff. Call it on each retry after a failure. */
  next(key: string, failedAtMs: number): void {
    const entry = this.#entries.get(key);
    const fresh = entry === undefined || this.#expired(entry, failedAtMs);
    const backoffMs = Math.min(fresh ? this.#limits.initialMs : entry.backoffMs * 2, this.#limits.maxMs);
    this.#entries.set(key, { backoffMs, lastUpdateMs: this.#clock.wallMs() });
  }

  /** Deletes all keys with this prefix. */
  forget(prefix: string): void {
    for (const key of this.#entries.keys()) if (key.startsWith(prefix)) this.#entries.delete(key);
  }

  #expired(entry: Entry, failedAtMs: number): boolean {
    return failedAtMs - entry.lastUpdateMs > (this.#limits.resetMs ?? 2 * this.#limits.maxMs);
  }
}
