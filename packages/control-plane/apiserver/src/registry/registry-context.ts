import type { Definition, GroupResource } from '@flotilla/api';
import type { Clock, Logger, Random } from '@flotilla/base';
import type { AdmissionChain } from '../admission/admission.js';
import type { Catalogue } from '../catalogue/catalogue.js';
import type { Caches } from '../storage/caches.js';
import type { Keys } from '../storage/keys.js';
import type { ObjectStore } from '../storage/object-store.js';
import type { WriteHook } from '../storage/write-hook.js';
import type { CachedReaders } from './cached-readers.js';

/** The dependencies of the verb implementations. */
export interface RegistryContext {
  readonly catalogue: Catalogue;
  readonly keys: Keys;
  readonly objects: ObjectStore;
  readonly caches: Caches;
  readonly readers: CachedReaders;
  readonly admission: AdmissionChain;
  /** By storage path. */
  readonly hooks: ReadonlyMap<string, WriteHook>;
  /** Continue tokens below this revision expire, even if the store still has their history. */
  readonly expiredRevision?: (() => Promise<number>) | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export function resourceOf(definition: Definition): GroupResource {
  return { group: definition.group, resource: definition.plural };
}
