import { type Clock, errorMessage, sleep } from '@flotilla/base';
import { ConfigError, progressPrinter, systemClock } from '@flotilla/process';
import { pollMs, pollMsMax, waitMsMax } from './limits.js';

/** Reports a state that was reached. One that was not reported before counts as progress. */
export type Reached = (milestone: string) => void;

/**
 * Polls until `attempt` returns a value, and prints progress on standard error.
 * @param withinMs how long to wait without progress
 * @param attempt returns undefined for "not yet". A ConfigError ends the wait; any other error is quoted if the wait times out.
 * @throws ConfigError
 */
export async function waitFor<T>(
  what: string,
  withinMs: number,
  attempt: (reached: Reached) => Promise<T | undefined>,
  clock: Clock = systemClock,
): Promise<T> {
  const startMs = clock.monotonicMs();
  let deadlineMs = startMs + withinMs;
  const milestones = new Set<string>();
  const reached: Reached = (milestone) => {
    if (!milestones.has(milestone)) deadlineMs = Math.min(clock.monotonicMs() + withinMs, startMs + waitMsMax);
    milestones.add(milestone);
  };
  const printProgress = progressPrinter(clock);
  let why = '';
  for (;;) {
    const attemptStartMs = clock.monotonicMs();
    let current = '';
    try {
      const result = await attempt(reached);
      if (result !== undefined) return result;
    } catch (error) {
      if (error instanceof ConfigError) throw error;
      why = `: ${errorMessage(error)}`;
      current = why;
    }
    if (clock.monotonicMs() > deadlineMs) throw new ConfigError(`timed out waiting for ${what}${why}`);
    printProgress(`Waiting for ${what}${current}`);
    // On a slow machine, polling must leave the CPU to what it waits for.
    await sleep(clock, Math.min(pollMsMax, pollMs + 3 * (clock.monotonicMs() - attemptStartMs)));
  }
}
