import { type Clock, unlessAborted } from '@flotilla/base';

/** @throws Error if the work takes longer, even if it ignores its signal */
export function within<T>(clock: Clock, timeoutMs: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const deadline = new AbortController();
  const cancel = clock.after(timeoutMs, () => deadline.abort(new Error(`no response within ${timeoutMs / 1_000} s`)));
  return unlessAborted(work(deadline.signal), deadline.signal).finally(cancel);
}
