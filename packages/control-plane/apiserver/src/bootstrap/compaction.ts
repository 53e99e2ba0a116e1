import { type Clock, type Logger, sleepUnlessAborted } from '@flotilla/base';
import { isStoreError, type KeyValueStore } from '@flotilla/store-client';

/** The key through which API servers coordinate compaction, as in Kubernetes. */
const compactKey = Buffer.from('compact_rev_key');

/**
 * Compacts the store to its revision of one interval ago, so that paginated lists and watches have
 * at least that much history. In each interval, only the API server whose compare-and-swap succeeds
 * compacts.
 * @param retentionMs how much history the store keeps, even after continue tokens have expired
 */
export async function compactPeriodically(
  store: KeyValueStore,
  intervalMs: number,
  { clock, log, signal }: { readonly clock: Clock; readonly log: Logger; readonly signal: AbortSignal },
  retentionMs = 0,
): Promise<void> {
  const roundsKept = Math.max(1, Math.ceil(retentionMs / intervalMs));
  let version = 0;
  /** The store's revision at each of the most recent compaction intervals, oldest first. */
  const revisions: number[] = [];

  while (!signal.aborted) {
    await sleepUnlessAborted(clock, intervalMs, signal);
    if (signal.aborted) return;

    try {
      const round = await claim(store, version, revisions.at(-1) ?? 0).catch(async (error: unknown) => {
        if (!isStoreError(error, 'no-space')) throw error;
        // A full store rejects the claim, which is a write, but needs the compaction most. Every API server then compacts.
        const { revision } = await store.range({ key: compactKey, countOnly: true });
        return { won: true, version, revision };
      });

      version = round.version;
      revisions.push(round.revision);
      const oldest = revisions.length > roundsKept ? revisions.shift() : undefined;
      if (round.won && oldest !== undefined) await store.compact(oldest);
    } catch (error) {
      // The store or another API server may have compacted further.
      if (!isStoreError(error, 'compacted')) log.warn({ err: error }, 'compaction failed');
    }
  }
}

/**
 * Returns the revision below which continue tokens have expired, as recorded in the compaction key. With a
 * history retention, the store may still hold older revisions.
 */
export async function expiredRevision(store: KeyValueStore): Promise<number> {
  const [claimed] = (await store.range({ key: compactKey })).kvs;
  return claimed === undefined ? 0 : Number(Buffer.from(claimed.value).toString());
}

/**
 * Claims this compaction by a compare-and-swap on the compaction key. The claim fails if another
 * API server has written the key since the last interval.
 */
async function claim(
  store: KeyValueStore,
  version: number,
  revision: number,
): Promise<{ readonly won: boolean; readonly version: number; readonly revision: number }> {
  const response = await store.txn({
    compare: [{ key: compactKey, result: 'equal', target: { version } }],
    success: [{ put: { key: compactKey, value: Buffer.from(String(revision)) } }],
    failure: [{ range: { key: compactKey } }],
  });
  if (response.succeeded) return { won: true, version: version + 1, revision: response.revision };
  const [answer] = response.responses;
  const current = answer !== undefined && 'range' in answer ? answer.range.kvs[0] : undefined;
  return { won: false, version: current?.version ?? 0, revision: response.revision };
}
