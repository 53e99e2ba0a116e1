import { apiVersionOf, type KubernetesObject, type Persisted, type ResourceNames } from '@flotilla/api';

/** The Accept header that requests only metadata. An extension API server that cannot do that sends whole objects. */
export function acceptMetadata(kind: 'PartialObjectMetadata' | 'PartialObjectMetadataList'): string {
  return `application/json;as=${kind};g=meta.k8s.io;v=v1,application/json`;
}

/**
 * Reduces an object to its type and metadata, without managed fields and annotations: `kubectl apply` copies the whole object into an
 * annotation.
 */
export function reducedToMetadata<T extends KubernetesObject>(
  type: ResourceNames,
  object: Persisted<T>,
  keptAnnotation?: string,
): Persisted<T> {
  const { annotations, managedFields: _managedFields, ...rest } = object.metadata;
  const isKept = keptAnnotation !== undefined && annotations?.[keptAnnotation] !== undefined;
  const metadata = isKept ? { ...rest, annotations: { [keptAnnotation]: annotations[keptAnnotation] } } : rest;
  // The cast is safe, because a caller that sets `metadataOnly` reads nothing else.
  return { apiVersion: apiVersionOf(type), kind: type.kind, metadata } as Persisted<T>;
}
