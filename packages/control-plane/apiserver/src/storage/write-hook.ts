import type { Draft, KubernetesObject } from '@flotilla/api';
import type { Companion } from './object-store.js';

/** Adds compares and operations to the transactions that write one resource's objects. */
export interface WriteHook {
  /**
   * May fill in the draft. Called again with a fresh draft if one of the returned compares fails.
   */
  create(draft: Draft<KubernetesObject>): Promise<Companion>;
  update(draft: Draft<KubernetesObject>, old: KubernetesObject): Promise<Companion>;
  delete(object: KubernetesObject): Companion;
}
