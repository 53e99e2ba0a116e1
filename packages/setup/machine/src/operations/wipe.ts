import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { StateDir } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { removeTree } from '@flotilla/supervisor';

const entries = (path: string) => (existsSync(path) ? readdirSync(path).map((name) => join(path, name)) : []);

/** Where `flotilla reset` leaves the volumes that it may not delete. */
export const keptVolumesOf = ({ root }: StateDir): string => join(root, 'kept-volumes');

/** The directories of the `standard` volumes in a state directory. Each has the name of its PersistentVolume. */
export function localVolumes({ data }: StateDir): readonly string[] {
  return entries(data).flatMap((kubeletRoot) => entries(join(kubeletRoot, 'volumes')));
}

/**
 * Deletes a state directory. Refuses one that contains no cluster.
 * @param kept the volumes to keep, with those that were kept before
 */
export async function wipe(state: StateDir, kept?: readonly string[]): Promise<void> {
  const keep = keptVolumesOf(state);
  if (state.load() === undefined && !existsSync(state.pki) && !existsSync(keep))
    throw new ConfigError(`${state.root} was not deleted: it is not a cluster's state directory; check --state-dir`);
  for (const volume of kept ?? []) {
    // Only root may enter, because the volumes are writable by everyone. A restored cluster reuses their names.
    mkdirSync(keep, { recursive: true, mode: 0o700 });
    const path = join(keep, basename(volume));
    renameSync(volume, existsSync(path) ? `${path}.${Date.now()}` : path);
  }
  for (const volume of localVolumes(state)) console.error(`Deleting the volume ${volume}`);
  const empty = async () => {
    for (const path of entries(state.root)) if (kept === undefined || path !== keep) await removeTree(path);
  };
  try {
    await (kept !== undefined && existsSync(keep) ? empty() : removeTree(state.root));
  } catch (error) {
    // The directory is a mount point: keep it, and delete its contents.
    const cause = error instanceof Error ? error.cause : undefined;
    if (!(cause instanceof Error && 'code' in cause && cause.code === 'EBUSY')) throw error;
    await empty();
  }
  rmSync(state.sockets, { recursive: true, force: true });
}
