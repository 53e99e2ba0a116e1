/** Cancels a scheduled call. Does nothing if the call has already run or been cancelled. */
export type Cancel = () => void;

/**
 * The only source of time. Core logic takes it as an argument, so that simulations are
 * deterministic. Production uses `systemClock` from `@flotilla/process`, and tests use this
 * package's `ManualClock`.
 */
export interface Clock {
  /** Milliseconds since an arbitrary start; never goes backwards. For durations and timeouts. */
  monotonicMs(): number;
  /** Milliseconds since the Unix epoch; may jump. For timestamps that people read. */
  wallMs(): number;
  /** Calls `fn` once, no sooner than `delayMs` from now. */
  after(delayMs: number, fn: () => void): Cancel;
  /**
   * Calls `fn` once the event loop has polled for I/O, which `after(0)` does not guarantee. Virtual
   * clocks omit it, because computing takes no time on them.
   */
  afterIo?(fn: () => void): void;
}

/**
 * The maximum delay of a JavaScript timer, about 25 days. With a longer delay it fires immediately.
 * A `Clock` has no such limit.
 */
export const timerMsMax = 2 ** 31 - 1;

/**
 * Resolves after `delayMs`.
 * @throws the signal's reason, when it aborts first
 */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignalLike): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason);
      return;
    }
    const onAbort = () => {
      cancel();
      reject(signal?.reason);
    };
    const cancel = clock.after(delayMs, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

/** Like `sleep`, but resolves early instead of rejecting when the signal aborts. */
export async function sleepUnlessAborted(clock: Clock, delayMs: number, signal: AbortSignalLike | undefined): Promise<void> {
  try {
    await sleep(clock, delayMs, signal);
  } catch (error) {
    if (!signal?.aborted) throw error;
  }
}

/** A subset of `AbortSignal`, for packages that are compiled without Node.js or DOM type definitions. */
export interface AbortSignalLike {
  readonly aborted: boolean;
  readonly reason: unknown;
  addEventListener(type: 'abort', listener: () => void, options?: { once?: boolean }): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}
