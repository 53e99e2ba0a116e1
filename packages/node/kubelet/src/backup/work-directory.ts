import { join } from 'node:path';
import { isOnOwnDisk, scratchName } from '@flotilla/system';

/** Holds the copies of volumes. It is on the volumes' file system, so that a copy can be renamed into place, or use reflinks. */
export function workDirectory(rootDir: string): string {
  const volumes = join(rootDir, 'volumes');
  return isOnOwnDisk(volumes) ? join(volumes, scratchName) : rootDir;
}

/** Where an earlier kubelet may have left copies. The volumes may have moved to their disk since. */
export function workDirectories(rootDir: string): readonly string[] {
  return [rootDir, join(rootDir, 'volumes', scratchName)];
}
