import { chmod, lchown, lstat, readdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';

const readBits = 0o440;
const readWriteBits = 0o660;
/** Search permission, and setgid so that new files inherit the group. */
const directoryBits = 0o2110;

export interface Ownership {
  readonly readOnly?: boolean;
  /** `fsGroupChangePolicy` */
  readonly policy?: string | undefined;
}

/** Gives a volume's files to the pod's `fsGroup`. With `OnRootMismatch` nothing changes if the root has the group and its permissions. */
export async function applyFsGroup(volume: string, group: number, { readOnly = false, policy }: Ownership = {}): Promise<void> {
  const root = await realpath(volume);
  const bits = readOnly ? readBits : readWriteBits;
  const { gid, mode } = await lstat(root);
  const rootBits = bits | directoryBits;
  if (policy === 'OnRootMismatch' && gid === group && (mode & rootBits) === rootBits) return;
  await change(root, group, bits);
}

/** Children first: the root matches only once the whole walk has finished. */
async function change(path: string, group: number, bits: number): Promise<void> {
  try {
    const entry = await lstat(path);
    if (entry.isDirectory()) for (const name of await readdir(path)) await change(join(path, name), group, bits);
    await lchown(path, -1, group);
    if (!entry.isSymbolicLink()) await chmod(path, (entry.mode & 0o7777) | bits | (entry.isDirectory() ? directoryBits : 0));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error; // another pod may delete files meanwhile
  }
}
