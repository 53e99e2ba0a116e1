import type { KubernetesObject, Persisted } from '@flotilla/api';
import { type ObjectReader, ownerUidIndex } from '@flotilla/client';

/**
 * Returns the cached objects with an owner reference to this namespaced owner. Objects in other namespaces
 * are excluded, even if a copied or forged reference has the owner's UID.
 */
export function dependentsOf<T extends KubernetesObject>(owner: Persisted, objects: ObjectReader<T>): readonly Persisted<T>[] {
  const { uid, namespace } = owner.metadata;
  return objects.byIndex(ownerUidIndex, uid).filter(({ metadata }) => metadata.namespace === namespace);
}
