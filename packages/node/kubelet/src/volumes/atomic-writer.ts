import { chmod, lstat, mkdtemp, open, readdir, readlink, rename, symlink } from 'node:fs/promises';
import { basename, dirname, join, normalize } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import { applyFsGroup, PinnedPath, removeEntry, walkTree } from '@flotilla/runtimes';
import { VolumeError, type VolumeFile } from './payload.ts';

const ignoreDamage = ignoreCodes('ENOENT', 'ENOTDIR', 'ELOOP', 'EINVAL', 'EACCES', 'EIO');

/**
 * Replaces the files of a volume atomically, as Kubernetes does: they are stored in a versioned directory, `..data` is a symlink to it, and
 * each visible name is a symlink through `..data`. Only the files themselves are compared, so any damage is repaired by the next call.
 */
export async function writeAtomically(
  dir: string,
  given: readonly VolumeFile[],
  version: string,
  fsGroup?: number,
): Promise<void> {
  for (const { path } of given) checkPath(path);
  // If several files have the same path, the last one wins.
  const files = new Map(given.map((file) => [normalize(file.path), file]));
  await (await PinnedPath.open(dir)).use(async (volume) => {
    let current = await readlink(volume.at('..data')).catch(ignoreCodes('ENOENT', 'EINVAL'));
    // Write a new versioned directory if the current one is missing, outdated or damaged.
    if (current === undefined || !(await hasFiles(volume, current, files).catch(ignoreDamage)))
      current = await writeVersion(volume, [...files.values()], version, fsGroup);
    const missing = new Set([...files.keys()].map((path) => path.split('/', 1)[0] ?? path));
    for (const entry of await readdir(volume.path, { withFileTypes: true })) {
      const { name } = entry;
      if (missing.delete(name) || name === '..data' || name === current) continue;
      // Remove only obsolete symlinks and versioned directories: any other entry is the mount point of a nested volume.
      if (entry.isSymbolicLink() || name.startsWith('..')) await removeEntry(volume, name);
    }
    for (const name of missing) await symlink(join('..data', name), volume.at(name));
  });
}

/**
 * Writes a new versioned directory and points `..data` at it.
 * @returns its name
 */
async function writeVersion(
  volume: PinnedPath,
  files: readonly VolumeFile[],
  version: string,
  fsGroup: number | undefined,
): Promise<string> {
  const name = basename(await mkdtemp(join(volume.path, `..${version}`)));
  await (await volume.directory(name)).use(async (dir) => {
    await chmod(dir.path, 0o755);
    for (const file of files) await writeOne(dir, file);
  });
  // Apply `fsGroup` before the `..data` symlink makes the new files visible to containers.
  if (fsGroup !== undefined) await applyFsGroup(volume.path, fsGroup, { readOnly: true });
  await removeEntry(volume, '..data_tmp');
  await symlink(name, volume.at('..data_tmp'));
  await rename(volume.at('..data_tmp'), volume.at('..data'));
  return name;
}

/** Whether the volume has been written completely before. */
export async function isWritten(dir: string): Promise<boolean> {
  return (await readlink(join(dir, '..data')).catch(ignoreCodes('ENOENT', 'EINVAL'))) !== undefined;
}

/** Whether the volume is written and has all its visible names, which a write adds last. */
export async function isComplete(dir: string): Promise<boolean> {
  const written = await readdir(join(dir, '..data')).catch(ignoreDamage);
  return written !== undefined && new Set(written).isSubsetOf(new Set(await readdir(dir)));
}

async function writeOne(root: PinnedPath, { path, data, mode, owner, group }: VolumeFile): Promise<void> {
  let dir = await root.descend('');
  for (const name of dirname(normalize(path)).split('/'))
    if (name !== '.') dir = await dir.use((parent) => parent.ensureDirectory(name, 0o755));
  const file = await dir.use((parent) => open(parent.at(basename(path)), 'wx', 0o600));
  try {
    await file.writeFile(data);
    await file.chmod(mode); // Set the mode explicitly, so that the umask does not affect it.
    // Ignore a denied chown: a kubelet that cannot change owners does not run containers as other users either.
    if (owner !== undefined) await file.chown(owner, group ?? process.getgid?.() ?? 0).catch(ignoreCodes('EPERM', 'EINVAL'));
  } finally {
    await file.close();
  }
}

async function hasFiles(volume: PinnedPath, version: string, files: ReadonlyMap<string, VolumeFile>): Promise<boolean> {
  if (!/^\.\.[^/]+$/.test(version)) return false;
  return (await volume.directory(version)).use(async (dir) => {
    let count = 0;
    await walkTree(dir, {
      async visit(parent, name) {
        const isDirectory = (await lstat(parent.at(name))).isDirectory();
        if (!isDirectory) count++;
        return isDirectory;
      },
    });
    if (count !== files.size) return false;
    for (const [path, { data }] of files) if (!(await hasContent(dir, path, data))) return false;
    return true;
  });
}

async function hasContent(dir: PinnedPath, path: string, data: Buffer): Promise<boolean> {
  const file = await dir.openFile(path);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(data.length + 1));
    return data.equals(buffer.subarray(0, bytesRead));
  } finally {
    await file.close();
  }
}

/** @throws VolumeError for a path that would leave the volume */
function checkPath(path: string): void {
  const clean = normalize(path);
  if (path === '' || clean.startsWith('/') || clean.split('/').some((part) => part.startsWith('..')))
    throw new VolumeError(`invalid path: ${path}`);
}
