import type { CustomResourceDefinition, Persisted } from '@flotilla/api';
import type { Informer, ServedResource } from '@flotilla/client';

/** The reasons of a CRD's Terminating condition under which the API server deletes its objects. */
const cleanupReasons = ['InstanceDeletionInProgress', 'InstanceDeletionCheck', 'InstanceDeletionCompleted'];

/**
 * Tracks the CRDs whose objects are being deleted. Their resource can leave discovery before its watch has
 * reported every deletion, and cannot be listed afterwards.
 */
export class CrdCleanups {
  readonly #names = new Set<string>();

  constructor(crds: Informer<CustomResourceDefinition>) {
    crds.addHandler({ added: (crd) => this.#observe(crd), updated: (_before, crd) => this.#observe(crd) });
  }

  /**
   * Selects the cached objects of a removed resource that were deleted with its CRD, and forgets the CRD.
   * Objects with finalizers are excluded: they stay in storage if a user forced the CRD's removal.
   */
  takeDeleted({ plural, group }: ServedResource, cached: readonly Persisted[]): readonly Persisted[] {
    // Kubernetes relies on the watch to report these deletions before it ends.
    if (!this.#names.delete(`${plural}.${group}`)) return [];
    return cached.filter(({ metadata }) => (metadata.finalizers ?? []).length === 0);
  }

  #observe({ metadata, status }: Persisted<CustomResourceDefinition>): void {
    const reason = status?.conditions?.find(({ type }) => type === 'Terminating')?.reason ?? '';
    if (metadata.deletionTimestamp !== undefined && cleanupReasons.includes(reason)) this.#names.add(metadata.name);
    else this.#names.delete(metadata.name);
  }
}
