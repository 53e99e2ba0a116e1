import type { PersistentVolume } from '@flotilla/api';
import { joinKey } from '@flotilla/client';

/** Maps a volume to the key of the claim in its `claimRef`, if any. */
export function referencedClaim({ spec }: PersistentVolume): readonly string[] {
  return spec?.claimRef?.name ? [joinKey(spec.claimRef.namespace, spec.claimRef.name)] : [];
}
