import { type Clock, type Logger, retry } from '@flotilla/base';

/** How long a failing write delays readiness. */
const waitMs = 30_000;
const retryMs = { starting: 1_000, serving: 30_000 };

/**
 * Retries a write of default objects until it succeeds. If it keeps failing, startup continues and
 * the retries move to the background, because a webhook that rejects the write can be repaired only
 * through a running API server.
 * @throws the last error, if the signal aborts while startup waits
 */
export function writeAtStartup(
  what: string,
  write: () => Promise<void>,
  { clock, log, signal }: { readonly clock: Clock; readonly log: Logger; readonly signal: AbortSignal },
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + waitMs;
  return new Promise<void>((resolve, reject) => {
    const delayMs = (error: unknown) => {
      if (signal.aborted) return undefined;
      log.warn({ err: error }, `failed to write ${what}; retrying`);
      if (clock.monotonicMs() < deadlineMs) return retryMs.starting;
      resolve();
      return retryMs.serving;
    };
    retry(write, delayMs, clock, signal).then(resolve, reject);
  });
}
