import type { ObjectReference, Persisted, PersistentVolumeClaim } from '@flotilla/api';

/** The provisioner of the default StorageClass, whose volumes are directories on a node. */
export const localProvisioner = 'flotilla.local/folder';

/** Kubernetes' annotations for volume binding and provisioning. */
export const volumeAnnotations = {
  /** On a claim: binding has completed. */
  bindCompleted: 'pv.kubernetes.io/bind-completed',
  /** On a claim or volume: a controller chose the binding; it was not pre-bound by a user. */
  boundByController: 'pv.kubernetes.io/bound-by-controller',
  /** On a claim: the node that the scheduler selected for its first pod. */
  selectedNode: 'volume.kubernetes.io/selected-node',
  /** On a claim: the provisioner that must create its volume. */
  provisioner: 'volume.kubernetes.io/storage-provisioner',
  /** On a volume: the provisioner that created it and must delete it. */
  provisionedBy: 'pv.kubernetes.io/provisioned-by',
} as const;

/** The `spec.claimRef` of a volume that is bound to this claim. */
export function claimReference({ metadata }: Persisted<PersistentVolumeClaim>): ObjectReference {
  const { name, namespace = '', uid, resourceVersion } = metadata;
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', name, namespace, uid, resourceVersion };
}

/** The name of the volume that `localProvisioner` makes for a claim, and of its directory on the node. */
export function localVolumeName({ metadata }: Pick<PersistentVolumeClaim, 'metadata'>): string {
  return `pvc-${metadata.uid}`;
}
