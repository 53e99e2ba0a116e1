import { mkdirSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { errorMessage } from '@flotilla/base';
import { adminKubeconfigName, mergedContexts, removeContext, type StateDir } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { removeTree } from '@flotilla/supervisor';
import { pathExists } from '@flotilla/system';
import { entries, keptVolumesOf, localVolumes } from '../local-volumes.js';

/**
 * Deletes a state directory. Refuses one that contains no cluster.
 * @param kept the volumes to keep, with those that were kept before
 */
export async function wipe(state: StateDir, kept?: readonly string[]): Promise<void> {
  const keep = keptVolumesOf(state);
  if (state.load() === undefined && !pathExists(state.pki) && !pathExists(keep) && !isRemnant(state))
    throw new ConfigError(`${state.root} was not deleted: it is not a cluster's state directory; check --state-dir`);
  await removeMergedContexts(state);
  for (const volume of kept ?? []) {
    // Only root may enter, because the volumes are writable by everyone. A restored cluster reuses their names.
    mkdirSync(keep, { recursive: true, mode: 0o700 });
    const path = join(keep, basename(volume));
    renameSync(volume, pathExists(path) ? `${path}.${Date.now()}` : path);
  }
  for (const volume of localVolumes(state)) console.error(`Deleting the volume ${volume}`);
  const empty = async () => {
    for (const path of entries(state.root)) if (kept === undefined || path !== keep) await removeTree(path);
  };
  try {
    await (kept !== undefined && pathExists(keep) ? empty() : removeTree(state.root));
  } catch (error) {
    // The directory is a mount point: keep it, and delete its contents.
    const cause = error instanceof Error ? error.cause : undefined;
    if (!(cause instanceof Error && 'code' in cause && cause.code === 'EBUSY')) throw error;
    await empty();
  }
  rmSync(state.sockets, { recursive: true, force: true });
}

/**
 * Whether a directory has only what `rm -rf` leaves of a rootless cluster: the files of containers' users, in the image store
 * and in the kubelets' directories.
 */
function isRemnant({ root, data }: StateDir): boolean {
  const hasOnly = (path: string, pattern: RegExp) =>
    entries(path).length > 0 && entries(path).every((entry) => pattern.test(basename(entry)));
  const isOfContainers = (path: string) =>
    basename(path) === 'images' ? hasOnly(path, /^(layers|work)$/) : /^kubelet(-\d+)?$/.test(basename(path));
  return hasOnly(root, /^(data|hosts)$/) && entries(data).length > 0 && entries(data).every(isOfContainers);
}

/** A kubeconfig that cannot be changed must not keep the cluster from being deleted. */
async function removeMergedContexts(state: StateDir): Promise<void> {
  const cluster = state.load()?.cluster;
  if (cluster === undefined) return;
  try {
    for (const merged of mergedContexts(state))
      if (await removeContext(join(state.pki, adminKubeconfigName(cluster)), merged))
        console.error(`Removed the context "${merged.name}" from ${merged.path}`);
  } catch (error) {
    console.error(`Warning: failed to remove the cluster's context: ${errorMessage(error)}`);
  }
}
