import { readFileSync, rmSync } from 'node:fs';
import { ConfigError } from '@flotilla/process';
import { asOwnRoot, needsOwnRoot } from './run-in-user-namespace.js';

/**
 * Deletes a folder in which containers may have left files of other users.
 * @throws ConfigError when something is mounted there: that would delete data that lives elsewhere
 */
export async function removeTree(folder: string): Promise<void> {
  const mounted = foreignMountBelow(folder, readFileSync('/proc/self/mountinfo', 'utf8'));
  if (mounted !== undefined) throw new ConfigError(`${mounted} is still mounted; unmount it before ${folder} is deleted`);
  if (needsOwnRoot()) await asOwnRoot(['rm', '-rf', '--one-file-system', '--', folder]);
  rmSync(folder, { recursive: true, force: true });
}

/** @param mountInfo as in /proc/self/mountinfo @returns a mount below the folder that is more than memory */
export function foreignMountBelow(folder: string, mountInfo: string): string | undefined {
  const mounts = mountInfo.split('\n').map((line) => line.split(' '));
  // A subPath is a bind mount, possibly of the host's own tmpfs.
  const isForeign = (fields: readonly string[]) =>
    fields[fields.indexOf('-') + 1] !== 'tmpfs' || fields[4]?.includes('/volume-subpaths/');
  const found = mounts.find((fields) => fields[4]?.startsWith(`${folder}/`) === true && isForeign(fields));
  return found?.[4];
}
