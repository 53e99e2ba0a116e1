import { AssertionError, type Clock, errorMessage, sleep } from '@flotilla/base';
import { isTransientError } from '@flotilla/client';
import { pollDelayMs, waitMsMax } from '@flotilla/operations';
import { ConfigError, progressPrinter, systemClock } from '@flotilla/process';
import { ProgressDeadline } from '@flotilla/supervisor';
import { controlPlaneWaitMs } from './limits.js';

/** Reports a milestone to `waitFor`. A new milestone counts as progress and extends the timeout. */
export type ReportMilestone = (milestone: string) => void;

/**
 * Polls until `attempt` returns a value, and prints progress on standard error.
 * @param withinMs how long to wait without progress
 * @param attempt returns undefined for "not yet". A ConfigError or a bug ends the wait; any other error is quoted if it times out.
 * @throws ConfigError
 */
export async function waitFor<T>(
  what: string,
  withinMs: number,
  attempt: (reached: ReportMilestone) => Promise<T | undefined>,
  clock: Clock = systemClock,
): Promise<T> {
  const deadline = new ProgressDeadline(clock, withinMs, waitMsMax);
  const reached: ReportMilestone = (milestone) => deadline.reached(milestone);
  const printProgress = progressPrinter(clock);
  let why = '';
  for (;;) {
    const attemptStartMs = clock.monotonicMs();
    let current = '';
    try {
      const result = await attempt(reached);
      if (result !== undefined) return result;
    } catch (error) {
      if ([ConfigError, TypeError, ReferenceError, RangeError, AssertionError].some((kind) => error instanceof kind)) throw error;
      why = `: ${errorMessage(error)}`;
      current = why;
    }
    if (deadline.hasExpired) throw new ConfigError(`timed out waiting for ${what}${why}`);
    printProgress(`Waiting for ${what}${current}`);
    await sleep(clock, pollDelayMs(clock.monotonicMs() - attemptStartMs));
  }
}

/**
 * Runs an idempotent step, and repeats it while the API is unreachable or overloaded.
 * @param what completes "waiting for the API server to …"
 * @throws ConfigError if that lasts; any other error of the step
 */
export async function retryWhileBusy<T>(what: string, step: () => Promise<T>, clock: Clock = systemClock): Promise<T> {
  const attempt = async () => {
    const [outcome] = await Promise.allSettled([step()]);
    if (outcome.status === 'rejected' && isTransientError(outcome.reason)) throw outcome.reason;
    return outcome;
  };
  const outcome = await waitFor(`the API server to ${what}`, controlPlaneWaitMs, attempt, clock);
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}
