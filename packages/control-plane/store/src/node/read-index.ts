import type { AbortSignalLike, Cancel, Clock } from '@flotilla/base';
import { StoreError, storeErrors } from '@flotilla/mvcc';

interface Waiter {
  /** The first request that is sent after this read arrived. An earlier one could miss a completed write. */
  readonly firstContext: number;
  readonly deadlineMs: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

interface Batch {
  readonly context: number;
  readonly waiters: Set<Waiter>;
  /** The read index, set once the leader has confirmed it. */
  readonly index: number | undefined;
}

export interface ReadLimits {
  readonly pendingMax: number;
  readonly timeoutMs: number;
  readonly retryMs: number;
  /** How long to wait for a leader before failing with "no leader". */
  readonly leaderWaitMs: number;
}

/**
 * Batches this member's linearizable reads. All reads that arrive while a ReadIndex request is in
 * flight share the next one, so one heartbeat round confirms any number of reads (Raft thesis
 * §6.4).
 */
export class ReadIndexBatcher {
  readonly #clock: Clock;
  readonly #limits: ReadLimits;
  readonly #request: (context: number) => boolean;
  #next = new Set<Waiter>();
  #current: Batch | undefined;
  /** Confirmed batches that wait for their read index to be applied locally. */
  #confirmed: Batch[] = [];
  #context: number;
  #applied: number;
  #waiting = 0;
  #leaderlessSinceMs: number | undefined;
  #cancelTimer: Cancel | undefined;
  /** For metrics: reads that timed out or found no leader, and retried ReadIndex requests. */
  failed = 0;
  slow = 0;

  /**
   * @param start the applied index, and the number after which requests are counted. The latter must be random, so that
   *   a late response to a request from before a restart does not confirm a new read.
   * @param request requests a read index from Raft; returns false if there is no leader
   */
  constructor(
    clock: Clock,
    limits: ReadLimits,
    start: { readonly applied: number; readonly context: number },
    request: (context: number) => boolean,
  ) {
    this.#clock = clock;
    this.#limits = limits;
    this.#applied = start.applied;
    this.#context = start.context;
    this.#request = request;
    this.#leaderlessSinceMs = clock.monotonicMs();
  }

  read(signal?: AbortSignalLike): Promise<void> {
    if (signal?.aborted) return Promise.reject(signal.reason);
    if (this.#waiting >= this.#limits.pendingMax) return Promise.reject(storeErrors.tooManyRequests());
    return new Promise((resolve, reject) => {
      const settle = () => {
        this.#waiting--;
        signal?.removeEventListener('abort', onAbort);
        this.#forget(waiter);
      };
      const waiter: Waiter = {
        firstContext: this.#context + 1,
        deadlineMs: this.#clock.monotonicMs() + this.#limits.timeoutMs,
        resolve: () => {
          settle();
          resolve();
        },
        reject: (error) => {
          settle();
          reject(error);
        },
      };
      const onAbort = () => waiter.reject(signal?.reason);
      signal?.addEventListener('abort', onAbort, { once: true });
      this.#waiting++;
      this.#next.add(waiter);
      if (this.#current === undefined) this.#sendRequest();
    });
  }

  /**
   * Handles the leader's ReadIndex response. A response to a request that was since repeated still confirms the reads that
   * preceded that request. Otherwise, no read would finish while responses take longer than `retryMs`.
   */
  confirmed(context: number, index: number): void {
    const current = this.#current;
    if (current === undefined || context > current.context) return;

    const waiters = new Set([...current.waiters].filter(({ firstContext }) => firstContext <= context));
    for (const waiter of waiters) current.waiters.delete(waiter);
    if (waiters.size > 0) this.#confirmed.push({ context, waiters, index });
    this.#release();
    if (current.waiters.size > 0) return;

    this.#current = undefined;
    if (this.#next.size > 0) this.#sendRequest();
  }

  applied(index: number): void {
    this.#applied = index;
    if (this.#confirmed.length > 0) this.#release();
  }

  /** Resends the in-flight request to a new leader, since the old leader will not respond. */
  leaderChanged(known: boolean): void {
    if (known) this.#leaderlessSinceMs = undefined;
    else this.#leaderlessSinceMs ??= this.#clock.monotonicMs();
    if (known && this.#current !== undefined) this.#sendRequest();
  }

  close(): void {
    this.#cancelTimer?.();
    for (const waiter of this.#allWaiters()) waiter.reject(storeErrors.stopped());
  }

  /** Sends a new ReadIndex request for all unconfirmed reads. */
  #sendRequest(): void {
    const waiters = new Set([...(this.#current?.waiters ?? []), ...this.#next]);
    this.#next = new Set();
    this.#current = { context: ++this.#context, waiters, index: undefined };
    this.#request(this.#context);
    this.#cancelTimer ??= this.#clock.after(this.#limits.retryMs, () => this.#onTimer());
  }

  #onTimer(): void {
    this.#cancelTimer = undefined;
    const waitingBefore = this.#waiting;
    const nowMs = this.#clock.monotonicMs();
    const leaderless = this.#leaderlessSinceMs !== undefined && this.#leaderlessSinceMs + this.#limits.leaderWaitMs <= nowMs;
    for (const waiter of this.#allWaiters()) {
      if (leaderless) waiter.reject(storeErrors.noLeader());
      else if (waiter.deadlineMs <= nowMs) waiter.reject(new StoreError('unavailable', 'etcdserver: request timed out'));
    }
    this.failed += waitingBefore - this.#waiting;
    if (this.#current !== undefined && this.#current.waiters.size + this.#next.size === 0) this.#current = undefined;
    if (this.#current !== undefined) {
      this.slow++;
      this.#sendRequest();
    } else if (this.#waiting > 0) this.#cancelTimer ??= this.#clock.after(this.#limits.retryMs, () => this.#onTimer());
  }

  #release(): void {
    const ready = this.#confirmed.filter((batch) => (batch.index ?? 0) <= this.#applied);
    this.#confirmed = this.#confirmed.filter((batch) => !ready.includes(batch));
    for (const batch of ready) for (const waiter of [...batch.waiters]) waiter.resolve();
  }

  #allWaiters(): Waiter[] {
    return [this.#next, this.#current?.waiters ?? [], ...this.#confirmed.map((batch) => batch.waiters)].flatMap((set) => [
      ...set,
    ]);
  }

  #forget(waiter: Waiter): void {
    this.#next.delete(waiter);
    this.#current?.waiters.delete(waiter);
    for (const batch of this.#confirmed) batch.waiters.delete(waiter);
  }
}
