import { ImageError } from '../image-error.ts';
import { entryDiskUse } from '../limits.ts';
import { type DiskUse, inSteps, type RequireRoom, unlimitedRoom } from '../room.ts';
import { LayerTree } from './layer-tree.ts';
import { readTar } from './read-tar.ts';
import { runTar } from './run-tar.ts';
import { tarEnd, tarHeaders, tarPadding } from './tar-writer.ts';
import type { FilePrivileges } from './user-namespace.ts';

export interface UnpackedLayer {
  readonly sizeBytes: number;
  readonly deviceNodesLeftOut: number;
  /** Directories that have no tar entry but are implied by the paths below them. They are created with mode 0755. */
  readonly implicitDirectories: readonly string[];
}

/**
 * Unpacks one layer into an empty directory, in the form that overlayfs mounts: a deleted file becomes a character device 0:0, a directory
 * that hides those below it gets the attribute `overlay.opaque`. GNU tar writes the files, but sees only headers that are generated here.
 * @param archive the layer's tar file, decompressed
 * @throws ImageError when the archive is damaged or reaches out of the directory; nothing is ever written outside of it
 */
export async function unpackLayer(
  archive: AsyncIterable<Buffer>,
  folder: string,
  rights: FilePrivileges,
  signal?: AbortSignal,
  requireRoom = unlimitedRoom,
  tree = new LayerTree(),
): Promise<UnpackedLayer> {
  const takeRoom = inSteps(requireRoom);
  const counts = { sizeBytes: 0, deviceNodesLeftOut: 0 };
  async function* rewritten(): AsyncIterable<Buffer> {
    for await (const { entry, sizeBytes, content } of readTar(archive)) {
      if (entry.device !== undefined && !rights.privileged) {
        counts.deviceNodesLeftOut++;
        continue;
      }
      const placed = tree.add(entry);
      if (placed === undefined) continue;
      await takeRoom(entryDiskUse);
      yield tarHeaders(placed, sizeBytes);
      if (sizeBytes > 0) yield* exactly(sizeBytes, content, takeRoom);
      counts.sizeBytes += sizeBytes;
    }
    const opaque = { 'user.overlay.opaque': 'y', ...(rights.privileged && { 'trusted.overlay.opaque': 'y' }) };
    for (const entry of tree.finish(opaque)) {
      await takeRoom(entryDiskUse);
      yield tarHeaders(entry, 0);
    }
    yield tarEnd;
  }
  await runTar(rewritten(), folder, rights, signal);
  return { ...counts, implicitDirectories: tree.implicitDirectories() };
}

/**
 * What a layer will take on disk, for a runtime that unpacks it itself.
 * @param archive the layer's tar file, decompressed
 */
export async function unpackedSize(archive: AsyncIterable<Buffer>): Promise<DiskUse> {
  const total = { bytes: 0, files: 0 };
  for await (const { sizeBytes } of readTar(archive)) {
    total.bytes += sizeBytes + entryDiskUse.bytes;
    total.files += entryDiskUse.files;
  }
  return total;
}

/** Enforces the declared size. Otherwise GNU tar would parse file content as a header. */
async function* exactly(sizeBytes: number, content: AsyncIterable<Buffer>, takeRoom: RequireRoom): AsyncIterable<Buffer> {
  let left = sizeBytes;
  for await (const chunk of content) {
    left -= chunk.length;
    if (left < 0) break;
    await takeRoom({ bytes: chunk.length, files: 0 });
    yield chunk;
  }
  if (left !== 0) throw new ImageError('DataLoss', 'archive/tar: unexpected EOF');
  yield tarPadding(sizeBytes);
}
