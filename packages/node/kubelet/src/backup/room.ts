import { statfs } from 'node:fs/promises';
import { absoluteAmount, type Threshold } from '../configuration/eviction-thresholds.js';
import { roomMargin } from './limits.js';

const mebibytes = (bytes: number) => `${Math.max(0, Math.round(bytes / 2 ** 20))} MiB`;

/**
 * Checks that a copy fits on a directory's disk, without bringing the node near an eviction.
 * @param marginShare how much of the margin must stay free. A copy that has begun may use half of it.
 * @throws Error
 */
export async function requireRoom(
  directory: string,
  thresholds: readonly Threshold[],
  needed: { readonly bytes: number; readonly files: number },
  marginShare = 1,
): Promise<void> {
  const { bavail, blocks, bsize, ffree, files } = await statfs(directory);
  const reserved = (suffix: string, capacity: number) =>
    Math.max(
      0,
      ...thresholds.filter(({ signal }) => signal.endsWith(suffix)).map(({ least }) => absoluteAmount(least, capacity)),
    );
  const margin = marginShare * Math.min(roomMargin.bytes, roomMargin.fraction * blocks * bsize);
  const spare = bavail * bsize - reserved('fs.available', blocks * bsize) - margin;
  if (spare < 0) throw new Error("the node's disk is almost full");
  if (spare < needed.bytes)
    throw new Error(`a copy needs ${mebibytes(needed.bytes)}, but the node's disk can spare only ${mebibytes(spare)}`);
  // File systems without a fixed number of inodes report 0.
  if (files > 0 && ffree - reserved('fs.inodesFree', files) < needed.files)
    throw new Error(`the node's disk has too few free inodes for a copy of ${needed.files} files`);
}
