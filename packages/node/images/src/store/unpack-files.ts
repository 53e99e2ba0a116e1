import { LayerTree } from '../layers/layer-tree.ts';
import { unpackLayer } from '../layers/unpack.ts';
import { filePrivileges } from '../layers/user-namespace.ts';
import type { RequireRoom } from '../room.ts';
import { syncTree } from './sync-tree.ts';

/**
 * Unpacks an untrusted tar archive into an empty directory, without its devices, and writes it to disk.
 * @throws ImageError as `unpackLayer` does
 */
export async function unpackFiles(
  archive: AsyncIterable<Buffer>,
  directory: string,
  signal?: AbortSignal,
  requireRoom?: RequireRoom,
): Promise<void> {
  const rights = { ...filePrivileges(), privileged: false };
  await unpackLayer(archive, directory, rights, signal, requireRoom, new LayerTree(/* hasWhiteouts */ false));
  await syncTree(directory);
}
