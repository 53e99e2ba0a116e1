import { type Cancel, ConfigError, sleep } from '@flotilla/base';
import { isStoreError, type RequestOp, usingReserve } from '@flotilla/store-client';
import type { ControlPlane } from '../access/control-plane.js';
import { setupLock } from '../limits.js';
import type { Reporter } from '../reporter.js';

/**
 * Lets one command of a cluster at a time create a repository or set a schedule, because a playbook runs on all control planes
 * together. The lock is a key in the store, which its holder keeps rewriting. No two clocks are compared.
 * @param work gets a signal that also aborts if the lock is lost
 */
export async function exclusively<T>(
  { client: { clock }, registry }: Pick<ControlPlane, 'client' | 'registry'>,
  reporter: Reporter,
  work: (signal: AbortSignal) => Promise<T>,
  signal: AbortSignal = new AbortController().signal,
): Promise<T> {
  const { store } = registry;
  const key = Buffer.from(`flotilla-backup-lock${registry.fullKey('')}`);
  const put = { put: { key, value: Buffer.alloc(0) } };
  const ifUnchanged = (modRevision: number, operation: RequestOp) =>
    store.txn(
      usingReserve({ compare: [{ key, result: 'equal', target: { modRevision } }], success: [operation], failure: [] }, 100),
    );

  /** @returns the key's revision */
  const acquire = async () => {
    let seen = { revision: 0, atMs: 0 };
    for (;;) {
      const revision = (await store.range({ key })).kvs[0]?.modRevision ?? 0;
      if (revision !== seen.revision) seen = { revision, atMs: clock.monotonicMs() };
      const isFree = revision === 0 || clock.monotonicMs() - seen.atMs >= setupLock.expiryMs;
      const response = isFree ? await ifUnchanged(revision, put) : undefined;
      if (response?.succeeded) return response.revision;

      reporter.progress('Waiting for another backup command');
      await sleep(clock, setupLock.pollMs, signal);
    }
  };

  let held: number;
  try {
    held = await acquire();
  } catch (error) {
    // A store that rejects every write must not prevent a backup.
    if (!isStoreError(error, 'no-space')) throw error;
    return work(signal);
  }

  const lost = new AbortController();
  let renewal = Promise.resolve();
  let cancel: Cancel = () => {};
  const renew = async () => {
    const { succeeded, revision } = await ifUnchanged(held, put);
    if (!succeeded) throw new ConfigError('another backup command has taken over; run this one again');
    held = revision;
  };
  const renewLater = () => {
    cancel = clock.after(setupLock.renewMs, () => {
      renewal = renew().then(renewLater, (error: unknown) => lost.abort(error));
    });
  };
  renewLater();

  try {
    return await work(AbortSignal.any([signal, lost.signal]));
  } finally {
    await renewal;
    cancel();
    await ifUnchanged(held, { deleteRange: { key } }).catch(() => {}); // The lock then expires.
  }
}
