import { inspect } from 'node:util';

/** Capture the real timer functions at import, so that polling still works in tests that mock them. */
const { setTimeout, setImmediate, clearTimeout } = globalThis;

type Attempt<T> = () => T | Promise<T>;
type Ms = number | undefined;

const defaultDeadlineMs = 30_000;
const defaultPollMs = 50;
const restMsMax = 1_500;

interface PollClock {
  nowMs(): number;
  pause(ms: number): Promise<unknown>;
}

const clocks = new Set<PollClock>([{ nowMs: () => performance.now(), pause: pauseInRealTime }]);

/**
 * Makes `eventually` and `until` pause and measure their deadlines on a virtual clock.
 * @returns a function that undoes it
 */
export function pollOnClock(clock: PollClock): () => void {
  clocks.add(clock);
  return () => clocks.delete(clock);
}

/**
 * Calls `attempt` until it neither throws nor returns `false`; see `pauseMs` for the pauses. An attempt that never settles
 * fails the wait at twice the deadline.
 *
 *     await eventually('the pod is ready', async () => assert.equal(await phase(), 'Running'));
 *
 * @param what completes the message "not within … ms:"; defaults to the source text of `attempt`
 * @returns the result of the successful attempt
 * @throws at the deadline, with the last failure as the cause
 */
export function eventually<T>(what: string, attempt: Attempt<T>, withinMs?: number, pollMs?: number): Promise<T>;
export function eventually<T>(attempt: Attempt<T>, withinMs?: number): Promise<T>;
export function eventually<T>(...args: [string, Attempt<T>, Ms?, Ms?] | [Attempt<T>, Ms?]): Promise<T> {
  return isDescribed(args) ? poll(...args) : poll(String(args[0]), ...args);
}

function isDescribed<Args extends unknown[]>(args: Args): args is Extract<Args, [string, ...unknown[]]> {
  return typeof args[0] === 'string';
}

async function poll<T>(what: string, attempt: Attempt<T>, withinMs = defaultDeadlineMs, pollMs = defaultPollMs): Promise<T> {
  // The cast is safe, because `clocks` always contains the real clock.
  const { nowMs, pause } = [...clocks].at(-1) as PollClock;
  const startMs = nowMs();
  let timer: NodeJS.Timeout | undefined;
  const hang = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error('the attempt did not finish')), 2 * withinMs);
  });
  hang.catch(() => {}); // avoid an unhandled rejection if the timer fires between two attempts
  try {
    for (;;) {
      const attemptStartMs = nowMs();
      let cause: unknown;
      try {
        const result = await Promise.race([attempt(), hang]);
        if (result !== false) return result;
      } catch (error) {
        cause = error;
      }
      const elapsedMs = nowMs() - startMs;
      if (elapsedMs > withinMs) throw new Error(`not within ${withinMs} ms: ${what}${reasonOf(cause)}`, { cause });
      await pause(pauseMs(elapsedMs, nowMs() - attemptStartMs, pollMs));
    }
  } finally {
    clearTimeout(timer);
  }
}

/** Like `eventually`, but waits for a true result only: an exception fails the wait immediately. */
export async function until(condition: () => boolean | Promise<boolean>, withinMs = defaultDeadlineMs): Promise<void> {
  const errors: unknown[] = [];
  const attempt = async (): Promise<boolean> => {
    try {
      return Boolean(await condition());
    } catch (error) {
      errors.push(error);
      return true;
    }
  };
  await poll(String(condition), attempt, withinMs);
  if (errors.length > 0) throw errors[0];
}

/**
 * The pause before the next polling attempt: a tenth of the elapsed time, up to `pollMs`. It is longer after
 * a slow attempt, such as running kubectl, which would otherwise keep a core busy and delay what the test is
 * waiting for.
 */
export function pauseMs(elapsedMs: number, attemptMs: number, pollMs: number): number {
  const restMs = Math.min(4 * attemptMs, elapsedMs / 2, restMsMax);
  return Math.max(restMs, Math.min(elapsedMs / 10, pollMs));
}

function pauseInRealTime(ms: number): Promise<unknown> {
  return new Promise((resolve) => (ms < 1 ? setImmediate(resolve) : setTimeout(resolve, ms)));
}

function reasonOf(cause: unknown): string {
  if (cause === undefined) return '';
  return `: ${cause instanceof Error ? cause.message : inspect(cause)}`;
}
