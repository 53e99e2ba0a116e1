import { BoundedQueue, type Cancel, type Clock, sleepUnlessAborted } from '@flotilla/base';

export interface BatchLimits {
  /** The maximum number of buffered lines, raised to `batchMax` so that a batch can fill. Additional ones are dropped. */
  readonly bufferSize: number;
  readonly batchMax: number;
  /** How long to wait before sending a batch that is not full. */
  readonly waitMaxMs: number;
  /** The rate limit in batches per second, with its burst size; undefined for no limit. */
  readonly throttle: { readonly perSecond: number; readonly burst: number } | undefined;
}

/** Collects lines into rate-limited batches. A full buffer drops lines instead of blocking. */
export class Batches {
  readonly #limits: BatchLimits;
  readonly #clock: Clock;
  readonly #send: (lines: readonly string[]) => Promise<void>;
  readonly #waiting: BoundedQueue<string>;
  readonly #sending = new Set<Promise<void>>();
  #tokens: number;
  #filledMs: number;
  #cancel: Cancel | undefined;
  #running: Promise<void> | undefined;
  readonly #closed = new AbortController();

  /** @param send delivers one batch of audit events; its promise must not reject */
  constructor(limits: BatchLimits, clock: Clock, send: (lines: readonly string[]) => Promise<void>) {
    this.#limits = limits;
    this.#clock = clock;
    this.#send = send;
    this.#waiting = new BoundedQueue(Math.max(limits.bufferSize, limits.batchMax));
    this.#tokens = limits.throttle?.burst ?? 0;
    this.#filledMs = clock.monotonicMs();
  }

  /** @returns false if the line was dropped because the buffer is full or closed */
  add(line: string): boolean {
    if (this.#closed.signal.aborted || !this.#waiting.push(line)) return false;
    if (this.#waiting.size >= this.#limits.batchMax) void this.#run();
    else if (this.#running === undefined) this.#cancel ??= this.#clock.after(this.#limits.waitMaxMs, () => void this.#run());
    return true;
  }

  /** Sends all buffered lines without throttling, because shutdown has a deadline, and waits for their delivery. */
  async close(): Promise<void> {
    this.#closed.abort();
    while (this.#waiting.size > 0 || this.#running !== undefined) await this.#run();
    this.#cancel?.();
    await Promise.all(this.#sending);
  }

  #run(): Promise<void> {
    this.#running ??= this.#sendDue().finally(() => {
      this.#running = undefined;
      if (this.#waiting.size > 0 && !this.#closed.signal.aborted)
        this.#cancel ??= this.#clock.after(this.#limits.waitMaxMs, () => void this.#run());
    });
    return this.#running;
  }

  async #sendDue(): Promise<void> {
    this.#cancel?.();
    this.#cancel = undefined;
    const { batchMax } = this.#limits;
    do {
      await this.#turn();
      const lines = Array.from({ length: Math.min(batchMax, this.#waiting.size) }, () => this.#waiting.shift() ?? '');
      const sending = this.#send(lines);
      this.#sending.add(sending);
      void sending.then(() => this.#sending.delete(sending));
    } while (this.#waiting.size >= batchMax);
  }

  /** Waits for a token from the rate limiter's token bucket. */
  async #turn(): Promise<void> {
    const { throttle } = this.#limits;
    if (throttle === undefined) return;
    const { perSecond, burst } = throttle;
    while (!this.#closed.signal.aborted) {
      const nowMs = this.#clock.monotonicMs();
      this.#tokens = Math.min(burst, this.#tokens + ((nowMs - this.#filledMs) / 1_000) * perSecond);
      this.#filledMs = nowMs;
      if (this.#tokens >= 1) break;
      await sleepUnlessAborted(this.#clock, Math.ceil(((1 - this.#tokens) / perSecond) * 1_000), this.#closed.signal);
    }
    this.#tokens--;
  }
}
