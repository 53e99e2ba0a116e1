import type { KubernetesObject, Persisted } from '@flotilla/api';

/** The indexes that every informer has. */
export const namespaceIndex = 'namespace';
export const ownerUidIndex = 'ownerUid';

export function byNamespace(object: Persisted<KubernetesObject>): readonly string[] {
  return object.metadata.namespace === undefined ? [] : [object.metadata.namespace];
}

/** Indexes by the UID of every owner, not only the controller. */
export function byOwnerUid(object: Persisted<KubernetesObject>): readonly string[] {
  return object.metadata.ownerReferences?.map((owner) => owner.uid) ?? [];
}

/** Use as `informer.addIndex(nodeNameIndex, byNodeName)`. Unscheduled pods are indexed under ''. */
export const nodeNameIndex = 'nodeName';

export function byNodeName(pod: { readonly spec?: { readonly nodeName?: string } }): readonly string[] {
  return [pod.spec?.nodeName ?? ''];
}
