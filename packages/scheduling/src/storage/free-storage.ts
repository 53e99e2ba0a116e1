import {
  labelSelectorRequirements,
  matchesRequirements,
  type Node,
  type PersistentVolumeClaim,
  quantityValue,
  type StorageClass,
} from '@flotilla/api';
import type { Storage } from './storage.js';

/** Whether the driver that is to make the claim's volume says that it has room for it where the node is. Of drivers that say nothing, it is assumed. */
export function hasRoomFor(
  claim: PersistentVolumeClaim,
  { metadata, provisioner }: StorageClass,
  node: Node,
  storage: Pick<Storage, 'csiDriver' | 'capacities'>,
): boolean {
  const size = claim.spec.resources?.requests?.['storage'];
  if (size === undefined || storage.csiDriver(provisioner)?.spec.storageCapacity !== true) return true;
  return storage.capacities().some(({ storageClassName, capacity, maximumVolumeSize, nodeTopology }) => {
    const largest = maximumVolumeSize ?? capacity;
    if (storageClassName !== metadata.name || largest === undefined || nodeTopology === undefined) return false;
    const isThere = matchesRequirements(labelSelectorRequirements(nodeTopology), node.metadata.labels ?? {});
    return isThere && quantityValue(largest) >= quantityValue(size);
  });
}
