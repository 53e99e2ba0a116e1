import type { PersistentVolume } from '@flotilla/api';

/** The provisioner of the StorageClass `standard`. */
export const standardProvisioner = 'flotilla.local/folder';

export function isStandardVolume({ metadata }: PersistentVolume): boolean {
  return metadata.annotations?.['pv.kubernetes.io/provisioned-by'] === standardProvisioner;
}
