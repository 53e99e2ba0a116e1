import { sleep } from '@flotilla/base';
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
export async function waitFor({ client, signal }: Admin, what: string, isDone: () => Promise<boolean>): Promise<void> {
  const { clock } = client;
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  for (;;) {
    const askedAtMs = clock.monotonicMs();
    if (await isDone()) return;
    const nowMs = clock.monotonicMs();
    if (nowMs > deadlineMs)
      throw new Error(`timed out waiting until ${what}; set the option "log" to see the components' warnings`);
    // Sleep at least as long as the last check took, so that on a busy machine polling does not starve the awaited work.
    await sleep(clock, Math.max(pollMs, nowMs - askedAtMs), signal);
  }
}
