import { jsonText, type KubernetesObject, type Persisted, parseJson } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { type KeyValueStore, prefixEnd } from '@flotilla/store-client';
import { pageItems } from '../limits.js';

export interface Entry {
  /** The store key without the API server's prefix, such as `pods/default/web`. */
  readonly key: string;
  readonly value: Buffer;
}

/** One store key and its value, as a line of `store.jsonl` in the backup archive. */
export interface SavedEntry {
  readonly key: string;
  readonly base64: string;
}

/** @throws ConfigError if the value is encrypted */
export function decodeEntry<T extends KubernetesObject>({ key, value }: Entry): Persisted<T> {
  const text = value.toString();
  // The cast is safe, because the resource in the key determines the object's type.
  if (text.startsWith('{')) return parseJson(text) as Persisted<T>;
  throw new ConfigError(
    `${key} is encrypted at rest, so a restore could not move it to new nodes; exclude its resource in --encryption-provider-config`,
  );
}

/** Reads and writes API objects directly in the store, bypassing the API server. */
export class Registry {
  readonly store: KeyValueStore;
  readonly #prefix: string;

  constructor(store: KeyValueStore, prefix = '/registry') {
    this.store = store;
    this.#prefix = `/${prefix.split('/').filter(Boolean).join('/')}/`;
  }

  fullKey(key: string): Buffer {
    return Buffer.from(this.#prefix + key);
  }

  async status(): Promise<{ readonly revision: number; readonly count: number }> {
    const key = this.fullKey('');
    return this.store.range({ key, rangeEnd: prefixEnd(key), countOnly: true });
  }

  /**
   * Yields the store entries under a prefix at one revision. Skips keys with a lease: events, and the
   * addresses of API servers.
   */
  async *entries(prefix: string, revision: number): AsyncGenerator<Entry> {
    const rangeEnd = prefixEnd(this.fullKey(prefix));
    for (let start = this.fullKey(prefix); ; ) {
      const { kvs, more } = await this.store.range({ key: start, rangeEnd, revision, limit: pageItems });
      for (const { key, value, lease } of kvs) {
        if (lease === 0n) yield { key: Buffer.from(key).toString().slice(this.#prefix.length), value: Buffer.from(value) };
        start = Buffer.concat([key, Buffer.of(0)]);
      }
      if (!more) return;
    }
  }

  /** @param revision 0 for the current one */
  async list<T extends KubernetesObject>(resource: string, revision = 0): Promise<Persisted<T>[]> {
    const objects: Persisted<T>[] = [];
    for await (const entry of this.entries(`${resource}/`, revision)) objects.push(decodeEntry<T>(entry));
    return objects;
  }

  /** Changes an object if it exists, including its immutable fields, and without admission. */
  async update<T extends KubernetesObject>(key: string, change: (object: T) => T): Promise<void> {
    for (;;) {
      const [current] = (await this.store.range({ key: this.fullKey(key) })).kvs;
      if (current === undefined) return;
      const value = Buffer.from(jsonText(change(decodeEntry<T>({ key, value: Buffer.from(current.value) }))));
      if (value.equals(current.value)) return;
      const { succeeded } = await this.store.txn({
        compare: [{ key: current.key, result: 'equal', target: { modRevision: current.modRevision } }],
        success: [{ put: { key: current.key, value } }],
        failure: [],
      });
      if (succeeded) return;
    }
  }
}
