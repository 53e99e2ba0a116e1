import type { Node, Persisted, PersistentVolume, PersistentVolumeClaim, StorageClass } from '@flotilla/api';
import { claimReference, localProvisioner, localVolumeName, volumeAnnotations } from '@flotilla/controller-kit';

const hostname = 'kubernetes.io/hostname';
const singleNodeAccessModes = ['ReadWriteOnce', 'ReadWriteOncePod'];

/** The finalizer of external provisioners, which keeps a deleted PersistentVolume until its data is deleted. */
export const dataFinalizer = 'external-provisioner.volume.kubernetes.io/finalizer';

export function needsProvisioning({ metadata, spec }: PersistentVolumeClaim): boolean {
  const isOurs = metadata.annotations?.[volumeAnnotations.provisioner] === localProvisioner;
  // In-tree plugins also provision a terminating claim, which no new pod can use.
  return isOurs && (spec.volumeName ?? '') === '' && metadata.deletionTimestamp === undefined;
}

/** Whether this provisioner must delete the volume: it is Released, with the Delete policy. */
export function needsDeletion({ metadata, spec, status }: PersistentVolume): boolean {
  const isOurs = metadata.annotations?.[volumeAnnotations.provisionedBy] === localProvisioner;
  // The phase is still Released for a moment after a user clears the claimRef to reuse the volume.
  if (!spec?.claimRef?.uid) return false;
  return isOurs && status?.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Delete';
}

/** Whether `dataFinalizer` must be added to or removed from a volume that needs no deletion. */
export function hasWrongFinalizer({ metadata, spec, status }: PersistentVolume): boolean {
  if (metadata.annotations?.[volumeAnnotations.provisionedBy] !== localProvisioner) return false;
  const has = metadata.finalizers?.includes(dataFinalizer) ?? false;
  // A terminating volume accepts no new finalizer, and is never released unless it is bound.
  const mayHave = metadata.deletionTimestamp === undefined || (has && status?.phase === 'Bound');
  return has !== (mayHave && spec?.persistentVolumeReclaimPolicy === 'Delete');
}

/** Why a node-local directory cannot satisfy the claim, or undefined if it can. */
export function provisioningProblem({ spec }: PersistentVolumeClaim): string | undefined {
  if (spec.volumeMode === 'Block') return 'volumeMode Block is not supported; use Filesystem';
  if (spec.dataSource !== undefined || spec.dataSourceRef !== undefined) {
    return 'a node-local directory cannot be filled from a dataSource; use the StorageClass of a CSI driver';
  }
  const others = (spec.accessModes ?? []).filter((mode) => !singleNodeAccessModes.includes(mode));
  return others.length === 0
    ? undefined
    : `a node-local directory can only be ReadWriteOnce or ReadWriteOncePod, not ${others.join(', ')}`;
}

/** Describes the settings that a node-local directory cannot honor. */
export function unsupportedSettings({ spec }: PersistentVolumeClaim, { parameters = {} }: StorageClass): readonly string[] {
  const problems: string[] = [];
  const { matchLabels = {}, matchExpressions = [] } = spec.selector ?? {};
  if (Object.keys(matchLabels).length > 0 || matchExpressions.length > 0)
    problems.push('no volume matches spec.selector; recreate the claim without it, or after creating such a volume');
  if (spec.volumeAttributesClassName)
    problems.push('a node-local directory has no attributes; recreate the claim without spec.volumeAttributesClassName');
  const names = Object.keys(parameters).join(', ');
  if (names !== '') problems.push(`${localProvisioner} has no parameters; recreate the StorageClass without ${names}`);
  return problems;
}

/**
 * Builds the PersistentVolume for a claim.
 * @param path the volume's directory on the node
 */
export function planVolume(
  claim: Persisted<PersistentVolumeClaim>,
  { metadata: storageClass, reclaimPolicy = 'Delete', mountOptions }: StorageClass,
  node: Node,
  path: string,
): PersistentVolume {
  const { accessModes = ['ReadWriteOnce'], resources } = claim.spec;
  const here = { key: hostname, operator: 'In', values: [node.metadata.labels?.[hostname] ?? node.metadata.name ?? ''] } as const;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: {
      name: localVolumeName(claim),
      annotations: { [volumeAnnotations.provisionedBy]: localProvisioner },
      ...(reclaimPolicy === 'Delete' && { finalizers: [dataFinalizer] }),
    },
    spec: {
      accessModes,
      capacity: { storage: resources?.requests?.['storage'] ?? '0' },
      claimRef: claimReference(claim),
      persistentVolumeReclaimPolicy: reclaimPolicy,
      storageClassName: storageClass.name ?? '',
      volumeMode: 'Filesystem',
      local: { path },
      ...(mountOptions !== undefined && { mountOptions }),
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [here] }] } },
    },
  };
}
