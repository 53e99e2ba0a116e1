import { equalJson, type KubernetesObject } from '@flotilla/api';
import type { Compare } from '@flotilla/store-client';
import type { Keys } from '../storage/keys.js';
import type { ObjectStore, WriteResult } from '../storage/object-store.js';
import { storable } from '../storage/stored-object.js';

/** Another writer has changed what a migration has read, so it must start again. */
export class Overtaken extends Error {}

/**
 * Reads and writes objects directly in the store, so that no webhook, policy or quota can prevent a migration.
 * Nothing is validated or defaulted.
 */
export class StoredObjects {
  readonly #objects: ObjectStore;
  readonly #keys: Keys;
  readonly #guard: Compare;

  /** @param guard holds until another API server records the migration. After that, a late write could undo an owner's change. */
  constructor(objects: ObjectStore, keys: Keys, guard: Compare) {
    this.#objects = objects;
    this.#keys = keys;
    this.#guard = guard;
  }

  /** @param path a storage path, such as `pods`, or `pods/shop` for one namespace */
  async list<T extends KubernetesObject>(path: string): Promise<readonly T[]> {
    const prefix = this.#keys.resource(path);
    const { objects } = await this.#objects.latest(prefix, prefix);
    return objects.map((stored) => stored.object as T); // The caller names the type of the path's objects.
  }

  /** @param key such as `namespaces/shop` */
  async get<T extends KubernetesObject>(key: string): Promise<T | undefined> {
    return (await this.#objects.get(this.#fullKey(key)))?.object as T | undefined; // cast as in `list`
  }

  /** Changes an object, if it exists. If `edit` returns undefined, the object is deleted. */
  update<T extends KubernetesObject>(key: string, edit: (object: T) => T | undefined): Promise<void> {
    return this.write<T>(key, (object) => object && edit(object));
  }

  /**
   * Replaces an object or its absence with what `edit` returns. After a conflict, `edit` gets the newer object.
   * @throws Overtaken
   */
  async write<T extends KubernetesObject>(key: string, edit: (object: T | undefined) => T | undefined): Promise<void> {
    const fullKey = this.#fullKey(key);
    const guarded = { compare: [this.#guard], operations: [] };
    let stored = await this.#objects.get(fullKey);
    for (;;) {
      const wanted = edit(stored?.object as T | undefined); // cast as in `list`
      if (equalJson(wanted, stored?.object)) return;

      let result: WriteResult;
      if (wanted !== undefined)
        result = await this.#objects.replace(fullKey, storable(wanted), stored?.modRevision ?? 0, guarded);
      else if (stored !== undefined) result = await this.#objects.delete(stored, guarded);
      else return;
      if ('written' in result) return;

      if (result.conflict.current?.modRevision === stored?.modRevision) throw new Overtaken();
      stored = result.conflict.current;
    }
  }

  #fullKey(key: string): string {
    return this.#keys.resource(key).slice(0, -1);
  }
}

/** Adds a label, unless the object has one of that name. */
export function withLabel<T extends KubernetesObject>(object: T, name: string, value: string): T {
  return { ...object, metadata: { ...object.metadata, labels: { [name]: value, ...object.metadata.labels } } };
}

/** Sets annotations, and removes those whose value is undefined. */
export function withAnnotations<T extends KubernetesObject>(object: T, changes: Readonly<Record<string, string | undefined>>): T {
  const { annotations: former, ...metadata } = object.metadata;
  const entries = Object.entries({ ...former, ...changes }).filter(([, value]) => value !== undefined);
  return { ...object, metadata: entries.length === 0 ? metadata : { ...metadata, annotations: Object.fromEntries(entries) } };
}
