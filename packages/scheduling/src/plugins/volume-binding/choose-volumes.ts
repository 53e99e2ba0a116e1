import type { Node, Persisted, PersistentVolume, PersistentVolumeClaim, StorageClass } from '@flotilla/api';
import { findVolume, isReachableFrom, volumeAnnotations } from '@flotilla/controller-kit';
import { hasRoomFor } from '../../storage/free-storage.js';
import type { Storage } from '../../storage/storage.js';

const { selectedNode } = volumeAnnotations;
const noProvisioner = 'kubernetes.io/no-provisioner';

/** What a claim gets on a node: a volume that is there, or one that is made. */
export interface Choice {
  readonly claim: Persisted<PersistentVolumeClaim>;
  /** undefined: it is to be made. */
  readonly volume: Persisted<PersistentVolume> | undefined;
}

/**
 * @param isTaken whether another pod is about to get the volume
 * @returns why some claim gets none on that node: none is there or can be made, or whoever makes it has no room
 */
export function chooseVolumes(
  claims: readonly Persisted<PersistentVolumeClaim>[],
  node: Persisted<Node>,
  storage: Storage,
  isTaken: (volume: string) => boolean,
): readonly Choice[] | 'none' | 'full' {
  const choices: Choice[] = [];
  const chosen = new Set<string>();
  const reachable = storage.volumes().filter((volume) => isReachableFrom(volume, node) && !isTaken(volume.metadata.name));
  for (const claim of claims) {
    const asked = claim.metadata.annotations?.[selectedNode];
    const free = reachable.filter(({ metadata }) => !chosen.has(metadata.name));
    const volume = asked === undefined ? findVolume(claim, free, false) : undefined;
    if (volume !== undefined) chosen.add(volume.metadata.name);
    else if (asked !== undefined && asked !== node.metadata.name) return 'none';
    else if (asked === undefined) {
      const storageClass = storage.storageClass(claim.spec.storageClassName ?? '');
      if (storageClass === undefined || !canBeMade(storageClass, node)) return 'none';
      if (!hasRoomFor(claim, storageClass, node, storage)) return 'full';
    }
    choices.push({ claim, volume });
  }
  return choices;
}

function canBeMade({ provisioner, allowedTopologies = [] }: StorageClass, { metadata: { labels = {} } }: Node): boolean {
  if (provisioner === noProvisioner) return false;
  const suits = ({ matchLabelExpressions = [] }: (typeof allowedTopologies)[number]) =>
    matchLabelExpressions.every(({ key, values }) => values.includes(labels[key] ?? ''));
  return allowedTopologies.length === 0 || allowedTopologies.some(suits);
}
