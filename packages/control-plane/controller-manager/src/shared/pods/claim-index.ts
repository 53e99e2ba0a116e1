import { claimNamesOf, type Pod } from '@flotilla/api';
import { joinKey } from '@flotilla/client';

/** Indexes pods by the keys of their PersistentVolumeClaims. */
export const claimIndex = 'persistentVolumeClaim';

export function byClaim(pod: Pod): readonly string[] {
  return [...new Set(claimNamesOf(pod))].map((name) => joinKey(pod.metadata.namespace, name));
}
