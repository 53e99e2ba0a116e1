import { NotYet, ProgressDeadline, waitFor } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';

const pollMs = 25;
const timeoutMs = 60_000;

/** The administrator's client, and a signal that aborts when the cluster stops or a component crashes. */
export interface Admin {
  readonly client: ApiClient;
  readonly signal: AbortSignal;
}

/**
 * Polls until a condition holds.
 * @param what the condition, for the error "timed out waiting until …"
 */
export function waitUntil({ client, signal }: Admin, what: string, isDone: () => Promise<boolean>): Promise<void> {
  const { clock } = client;
  return waitFor(what, async () => ((await isDone()) ? undefined : new NotYet()), {
    clock,
    signal,
    deadline: new ProgressDeadline(clock, timeoutMs, timeoutMs),
    // Sleep at least as long as the last check took, so that on a busy machine polling does not starve the awaited work.
    delayMs: (attemptMs) => Math.max(pollMs, attemptMs),
    timeoutError: () => new Error(`timed out waiting until ${what}; set the option "log" to see the components' warnings`),
  });
}
