import type { PersistentVolume } from '@flotilla/api';

/** On a PersistentVolume: a random ID from the last restore of its cluster. It tells later backups from those that the restore has undone. */
export const restoreIdAnnotation = 'backup.flotilla.local/restore-id';

export function restoreIdOf({ metadata }: Pick<PersistentVolume, 'metadata'>): string | undefined {
  return metadata.annotations?.[restoreIdAnnotation];
}
