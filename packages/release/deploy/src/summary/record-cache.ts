import type { Persisted } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { type Application, markOf } from '@flotilla/records';

/** Per user. Above it, all are forgotten. */
const applicationsMax = 1_000;

/** Keeps what a caller that polls has derived from an application's records, which are costly to decode, until they change. */
export class RecordCache<T> {
  /** By transport, because what a record shows depends on its reader's permissions. */
  readonly #byUser = new WeakMap<object, Map<string, { readonly version: string; readonly value: T }>>();

  /** @param heads the records' metadata, as this user has just listed it */
  async get(client: ApiClient, application: Application, heads: readonly Persisted[], derive: () => Promise<T>): Promise<T> {
    if (heads.length === 0) return derive();
    const entries = this.#byUser.getOrInsertComputed(client.transport, () => new Map());
    const version = heads.map(({ metadata }) => `${metadata.uid} ${metadata.resourceVersion}`).join();
    const known = entries.get(markOf(application));
    if (known?.version === version) return known.value;

    const value = await derive();
    if (entries.size >= applicationsMax) entries.clear();
    entries.set(markOf(application), { version, value });
    return value;
  }
}
