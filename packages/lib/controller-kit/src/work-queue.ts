import type { BackoffLimits, Cancel, Clock } from '@flotilla/base';

/** Receives work queue events, for metrics. */
export interface WorkQueueObserver {
  /** The key was added, possibly while a worker is still processing it. */
  added(key: string): void;
  taken(key: string): void;
  done(key: string): void;
  /** A key was added with a delay. */
  retried(): void;
}

export interface WorkQueueOptions {
  readonly clock: Clock;
  readonly observer?: WorkQueueObserver;
  /** The backoff of a failing key. By default 5 ms, doubling up to 60 s. */
  readonly retry?: BackoffLimits;
}

const defaultRetry: BackoffLimits = { baseMs: 5, maxMs: 60_000 };

/**
 * The rate limit that the retries of all keys share, as in client-go. A key's first failures are
 * exempt, because routine conflicts must not slow down a busy controller.
 */
const sharedRetries = { intervalMs: 100, burst: 100, exemptFailures: 5 } as const;

/**
 * How long workers may drain a backlog before they yield to the event loop. Reconciles that send no
 * request never yield by themselves, and would delay Lease renewals, watches and health checks.
 */
const timeSliceMs = 20;

interface Delayed {
  readonly dueMs: number;
  readonly cancel: Cancel;
}

/**
 * A FIFO queue of keys with the invariants of client-go's work queue. A waiting key is queued once,
 * however often it is added (`dirty`). A key is processed by one worker at a time (`processing`);
 * if it is added meanwhile, it is queued again after `done`.
 */
export class WorkQueue {
  readonly #clock: Clock;
  readonly #observer: WorkQueueObserver | undefined;
  readonly #retry: BackoffLimits;
  /** Keys that need processing. Those that no worker holds are also in `#queue`, in this order. */
  readonly #dirty = new Set<string>();
  readonly #processing = new Set<string>();
  readonly #queue = new Set<string>();
  readonly #delayed = new Map<string, Delayed>();
  readonly #failures = new Map<string, number>();
  readonly #takers: ((key: string | undefined) => void)[] = [];
  /** When the shared rate limit's token bucket is full again. */
  #refilledAtMs = Number.NEGATIVE_INFINITY;
  /** Set from when a worker finds a backlog until the event loop next polls for I/O. */
  #timeSliceEndMs: number | undefined;
  #shutDown = false;

  constructor(options: WorkQueueOptions) {
    this.#clock = options.clock;
    this.#observer = options.observer;
    this.#retry = options.retry ?? defaultRetry;
  }

  /** Number of keys that a worker could take now. */
  get length(): number {
    return this.#queue.size;
  }

  add(key: string): void {
    if (this.#shutDown || this.#dirty.has(key)) return;
    this.#dirty.add(key);
    this.#observer?.added(key);
    if (this.#processing.has(key)) return;
    this.#queue.add(key);
    this.#handOut();
  }

  /** Adds the key once the delay is over; of several delays for one key, the earliest counts. */
  addAfter(key: string, delayMs: number): void {
    if (this.#shutDown) return;
    this.#observer?.retried();
    if (delayMs <= 0) {
      this.add(key);
      return;
    }
    const dueMs = this.#clock.monotonicMs() + delayMs;
    const earlier = this.#delayed.get(key);
    if (earlier !== undefined && earlier.dueMs <= dueMs) return;
    earlier?.cancel();
    const cancel = this.#clock.after(delayMs, () => {
      this.#delayed.delete(key);
      this.add(key);
    });
    this.#delayed.set(key, { dueMs, cancel });
  }

  /**
   * Adds the key after a delay that doubles with each call, until `forget`. If many keys keep failing, a
   * shared rate limit lengthens the delay.
   */
  addRateLimited(key: string): void {
    const failures = this.failures(key);
    this.#failures.set(key, failures + 1);
    const ownMs = Math.min(this.#retry.maxMs, this.#retry.baseMs * 2 ** Math.min(failures, 30));
    this.addAfter(key, failures < sharedRetries.exemptFailures ? ownMs : Math.max(ownMs, this.#reserveRetry()));
  }

  /**
   * Reserves a token of the rate limit that all retries share.
   * @returns milliseconds until it is available, at most the maximum backoff
   */
  #reserveRetry(): number {
    const { intervalMs, burst } = sharedRetries;
    const nowMs = this.#clock.monotonicMs();
    const burstMs = burst * intervalMs;
    this.#refilledAtMs = Math.min(Math.max(this.#refilledAtMs, nowMs) + intervalMs, nowMs + burstMs + this.#retry.maxMs);
    return this.#refilledAtMs - burstMs - nowMs;
  }

  /** How often the key was added rate-limited since it was last forgotten. */
  failures(key: string): number {
    return this.#failures.get(key) ?? 0;
  }

  /** Resets the key's backoff, after it has succeeded or been abandoned. */
  forget(key: string): void {
    this.#failures.delete(key);
  }

  /**
   * Waits for the next key, which the caller must pass to `done`. Resolves to undefined once the
   * queue is shut down.
   */
  take(): Promise<string | undefined> {
    if (this.#shutDown) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      this.#takers.push(resolve);
      if (this.#queue.size > 1) this.#startTimeSlice();
      this.#handOut();
    });
  }

  done(key: string): void {
    this.#processing.delete(key);
    this.#observer?.done(key);
    if (!this.#dirty.has(key) || this.#shutDown) return;
    this.#queue.add(key);
    this.#handOut();
  }

  /** Drops all waiting keys, and resolves pending `take` calls with undefined. */
  shutDown(): void {
    this.#shutDown = true;
    for (const { cancel } of this.#delayed.values()) cancel();
    this.#delayed.clear();
    this.#queue.clear();
    this.#dirty.clear();
    for (const take of this.#takers.splice(0)) take(undefined);
  }

  #startTimeSlice(): void {
    if (this.#timeSliceEndMs !== undefined || this.#clock.afterIo === undefined) return;
    this.#timeSliceEndMs = this.#clock.monotonicMs() + timeSliceMs;
    this.#clock.afterIo(() => {
      this.#timeSliceEndMs = undefined;
      this.#handOut();
    });
  }

  #handOut(): void {
    if (this.#timeSliceEndMs !== undefined && this.#clock.monotonicMs() > this.#timeSliceEndMs) return;
    for (const key of this.#queue) {
      const take = this.#takers.shift();
      if (take === undefined) return;
      this.#queue.delete(key);
      this.#dirty.delete(key);
      this.#processing.add(key);
      this.#observer?.taken(key);
      take(key);
    }
  }
}
