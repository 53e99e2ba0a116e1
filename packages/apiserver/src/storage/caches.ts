import { type Definition, groupResourceText } from '@flotilla/api';
import type { Clock, Logger, Random } from '@flotilla/base';
import type { KeyValueStore } from '@flotilla/store-client';
import { CurrentRevision } from './current-revision.js';
import type { Keys } from './keys.js';
import type { RecentWrites } from './recent-writes.js';
import { type StoreWatchOptions, watchStore } from './store-watch.js';
import { type View, viewOf } from './view.js';
import { WatchCache } from './watch-cache.js';
import type { WatchAnswer } from './watch-event.js';
import type { IndexedField } from './watcher-index.js';

/** How many events a cache remembers; 0: the resource is listed and watched straight from the store. */
export interface WindowSizes {
  readonly byDefault: number;
  /** By resource, as `deployments.apps`. */
  readonly byResource: ReadonlyMap<string, number>;
}

export interface CachesOptions {
  readonly store: KeyValueStore;
  readonly recent: RecentWrites;
  readonly keys: Keys;
  readonly prefix: string;
  readonly windowSizes: WindowSizes;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/** There are many, they are soon gone, and few look at them: unless a size is set for them, they have no cache, as in Kubernetes. */
const uncachedByDefault = 'events';

/** By which fields watchers are found, beside the name. A pod's change then concerns one kubelet's watch, not all of them. */
const indexedFields: Readonly<Record<string, readonly string[]>> = { pods: ['spec.nodeName'] };

/** One watch cache per resource, made when the resource is first read. */
export class Caches {
  readonly #options: CachesOptions;
  readonly #byPath = new Map<string, WatchCache>();
  readonly #views = new WeakMap<Definition, View>();
  readonly revision: CurrentRevision;

  constructor(options: CachesOptions) {
    this.#options = options;
    this.revision = new CurrentRevision(options.store, options.prefix);
  }

  /** Whether clients list and watch it from memory. Admission has a cache of all that it reads. */
  isCached(definition: Definition): boolean {
    return this.#windowSize(definition) > 0;
  }

  /** A client's watch of what has no cache. */
  watchStore(options: StoreWatchOptions): WatchAnswer {
    const { store, clock } = this.#options;
    return watchStore(store, clock, options);
  }

  of(definition: Definition): WatchCache {
    const { storagePath } = definition;
    let cache = this.#byPath.get(storagePath);
    if (cache === undefined) {
      const { store, recent, keys, clock, random, log } = this.#options;
      const windowEventsMax = this.#windowSize(definition);
      const own = { prefix: keys.resource(storagePath), indexedFields: indexOf(definition), windowEventsMax };
      cache = new WatchCache({ store, recent, ...own, clock, random, log });
      this.#byPath.set(storagePath, cache);
    }
    return cache;
  }

  /** The cache, if somebody has needed it before. */
  existing(definition: Definition): WatchCache | undefined {
    return this.#byPath.get(definition.storagePath);
  }

  view(definition: Definition): View {
    let view = this.#views.get(definition);
    if (view === undefined) {
      view = viewOf(definition);
      this.#views.set(definition, view);
    }
    return view;
  }

  /** Ends every watch of a resource that is no longer served in this form; what clients list next is read afresh. */
  drop({ storagePath }: Definition): void {
    const cache = this.#byPath.get(storagePath);
    if (cache === undefined) return;
    this.#byPath.delete(storagePath);
    cache.close().catch((error: unknown) => this.#options.log.warn({ err: error, storagePath }, 'failed to close a watch cache'));
  }

  #windowSize({ group, plural, storagePath }: Definition): number {
    const { byResource, byDefault } = this.#options.windowSizes;
    const byItself = byResource.get(groupResourceText({ group, resource: plural }));
    return byItself ?? (storagePath === uncachedByDefault ? 0 : byDefault);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#byPath.values()].map((cache) => cache.close()));
  }
}

function indexOf(definition: Definition): readonly IndexedField[] {
  const names = [...(indexedFields[definition.storagePath] ?? []), 'metadata.name'];
  return names.flatMap((name) => {
    const read = definition.selectableFields[name];
    return read === undefined ? [] : [{ name, read: (stored) => read(stored.object) } satisfies IndexedField];
  });
}
