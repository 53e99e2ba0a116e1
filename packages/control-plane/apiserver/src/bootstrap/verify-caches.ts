import { sleepUnlessAborted } from '@flotilla/base';
import { cacheCheckPeriodMs } from '../limits.js';
import type { StatusWriterContext } from '../requests/write-status.js';

/** The feature DetectCacheInconsistency: repairs watch caches that have missed an event, until the signal aborts. */
export async function verifyCachesPeriodically({
  registry,
  clock,
  signal,
}: Pick<StatusWriterContext, 'registry' | 'clock' | 'signal'>): Promise<void> {
  for (;;) {
    await sleepUnlessAborted(clock, cacheCheckPeriodMs, signal);
    if (signal.aborted) return;
    await registry.verifyCaches(signal);
  }
}
