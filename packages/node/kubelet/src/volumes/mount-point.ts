import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ignoreCodes } from '@flotilla/base';

/**
 * Creates a directory on which a volume may already be mounted. A recursive `mkdir` would examine that volume, which may hang.
 * @returns whether the directory is new
 */
export async function makeMountPoint(path: string, mode: number): Promise<boolean> {
  await mkdir(dirname(path), { recursive: true, mode });
  return (await mkdir(path, mode).then(() => true, ignoreCodes('EEXIST'))) ?? false;
}
