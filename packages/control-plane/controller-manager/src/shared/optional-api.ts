import type { Runnable } from '@flotilla/controller-kit';

interface Started {
  readonly informers: readonly { synced(signal: AbortSignal): Promise<void> }[];
  readonly run: Runnable;
}

/**
 * For a controller whose API a cluster may have disabled. It requests its informers only when the controllers run, so that the others
 * do not wait for them.
 */
export function withOptionalApi(start: () => Started): Runnable {
  return async (signal) => {
    const { informers, run } = start();
    await Promise.allSettled(informers.map((informer) => informer.synced(signal)));
    if (!signal.aborted) await run(signal);
  };
}
