import { type KeyValueStore, prefixEnd } from '@flotilla/store-client';
import { keyBytes, keyText } from './keys.js';
import { readObject } from './stored-object.js';
import type { Snapshot } from './watch-cache.js';

const keysPerPage = 2_000;

/**
 * Compares the keys and revisions of a watch cache with those of the store at the cache's revision.
 * @returns a key on which they disagree, if any
 */
export async function findInconsistency(
  store: KeyValueStore,
  prefix: string,
  { objects, revision }: Snapshot,
  signal: AbortSignal,
): Promise<string | undefined> {
  // Copied before the first await, because events change the snapshot.
  const cached = new Map(Array.from(objects.withPrefix(prefix), ({ key, modRevision }) => [key, modRevision]));
  const range = { rangeEnd: prefixEnd(keyBytes(prefix)), revision, limit: keysPerPage, keysOnly: true };
  // The cache skips a value that is not an object.
  const isObject = async (key: string) =>
    (await store.range({ key: keyBytes(key), revision }, signal)).kvs.some((kv) => readObject(key, kv) !== undefined);
  for (let start = prefix, more = true; more; ) {
    const page = await store.range({ ...range, key: keyBytes(start) }, signal);
    for (const kv of page.kvs) {
      const key = keyText(kv.key);
      if (cached.has(key) ? cached.get(key) !== kv.modRevision : await isObject(key)) return key;
      cached.delete(key);
      start = `${key}\0`;
    }
    more = page.more && page.kvs.length > 0;
  }
  const [deleted] = cached.keys();
  return deleted;
}
