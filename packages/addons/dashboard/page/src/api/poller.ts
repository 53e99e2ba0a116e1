import { signal } from '@preact/signals';
import { isDenied, isRefusal, retryDelayMs } from './api.ts';
import { setStale } from './stale-data.ts';

/** A pause lasts this multiple of the last request's duration, so that slow requests, as in a large cluster, are sent less often. */
const idleFactor = 4;
const slowPauseMsMax = 30_000;
/** A request that takes longer is slow. */
const slowMs = 1_000;
/** Polls with a shorter interval never slow down: they display faults, so they must stay current during one. */
const urgentMs = 2_000;
/** While a request takes longer than this, the page shows the age of the last response. */
const lateMs = 5_000;

export interface PollTask<T> {
  readonly load: (signal: AbortSignal) => Promise<T>;
  /** Infinity loads until the first success. */
  readonly everyMs: number | ((value: T) => number);
}

export interface Polled<T> {
  /** The last response. It is kept while requests fail, unless the API denies it. */
  readonly value?: T;
  readonly error?: Error;
}

/** Loads a value repeatedly, one request at a time, while the tab is visible. No failure ends it. */
export class Poller<T> {
  readonly state = signal<Polled<T>>({});
  task: PollTask<T>;
  #request: AbortController | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #loadedMs: number | undefined;
  #failures = 0;
  /** Until then, the API gets a rest after a slow or failed request. */
  #restsUntilMs = 0;
  /** Whether a request is to follow as soon as the current one ends, or the tab is visible. */
  #isDue = false;

  constructor(task: PollTask<T>) {
    this.task = task;
  }

  /** @returns a function that stops it */
  start(): () => void {
    const resume = () => {
      if (this.#request === undefined && (this.#isDue || this.#failures > 0)) this.refresh();
    };
    for (const type of ['visibilitychange', 'online']) addEventListener(type, resume);
    this.refresh();
    return () => {
      for (const type of ['visibilitychange', 'online']) removeEventListener(type, resume);
      this.#cancel();
      setStale(this, undefined);
    };
  }

  /** Loads now. It drops a running request, whose response may predate the user's own change. */
  refresh(): void {
    this.#cancel();
    this.#isDue = document.visibilityState !== 'visible';
    if (!this.#isDue) void this.#poll();
  }

  /** Loads soon. A running request finishes first, or something that changes often would never load from a slow API. */
  invalidate(): void {
    if (this.#request === undefined) this.#schedule(this.#restsUntilMs - performance.now());
    else this.#isDue = true;
  }

  #cancel(): void {
    this.#request?.abort();
    this.#request = undefined;
    clearTimeout(this.#timer);
  }

  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    if (Number.isFinite(delayMs)) this.#timer = setTimeout(() => this.refresh(), delayMs);
  }

  async #poll(): Promise<void> {
    const request = new AbortController();
    this.#request = request;
    this.#timer = setTimeout(() => setStale(this, this.#loadedMs), lateMs);
    const startMs = performance.now();
    const result: Polled<T> = await this.task.load(request.signal).then(
      (value) => ({ value }),
      (error: Error) => ({ error }),
    );
    if (request.signal.aborted) return;

    this.#request = undefined;
    const { restMs, pauseMs } = this.#pauseAfter(result, performance.now() - startMs);
    this.#restsUntilMs = performance.now() + restMs;
    this.#schedule(this.#isDue ? restMs : pauseMs);
    this.#show(result);
  }

  #pauseAfter({ value, error }: Polled<T>, tookMs: number): { readonly restMs: number; readonly pauseMs: number } {
    const { everyMs } = this.task;
    const slowPauseMs = tookMs < slowMs ? 0 : Math.min(slowPauseMsMax, idleFactor * tookMs);
    const isUrgent = typeof everyMs === 'number' && everyMs < urgentMs;
    if (isRefusal(error)) return { restMs: 0, pauseMs: retryDelayMs(error, this.#failures) };
    if (isUrgent) return { restMs: 0, pauseMs: everyMs };
    if (error !== undefined) {
      const pauseMs = Math.max(retryDelayMs(error, this.#failures), slowPauseMs);
      return { restMs: pauseMs, pauseMs };
    }

    // The cast is safe, because a result without an error has a value.
    const intervalMs = typeof everyMs === 'number' ? everyMs : everyMs(value as T);
    return { restMs: slowPauseMs / idleFactor, pauseMs: Math.max(intervalMs, slowPauseMs) };
  }

  #show(result: Polled<T>): void {
    const { error } = result;
    const keepsValue = error !== undefined && !isDenied(error);
    if (!keepsValue) this.#loadedMs = result.value === undefined ? undefined : Date.now();
    this.#failures = error === undefined ? 0 : this.#failures + 1;
    setStale(this, keepsValue ? this.#loadedMs : undefined);
    this.state.value = keepsValue ? { ...this.state.peek(), error } : result;
  }
}
