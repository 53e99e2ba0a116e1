import { chmod, chown, mkdir, mkdtemp, readdir, readFile, readlink, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join, normalize } from 'node:path';
import { applyFsGroup } from './ownership.js';
import { VolumeError, type VolumeFile } from './payload.js';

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
  const files = new Map(given.map((file) => [normalize(file.path), file])); // the last source of a path wins
  let current = await readlink(join(dir, '..data')).catch(() => undefined);
  if (current === undefined || !(await hasFiles(join(dir, current), files).catch(() => false))) {
    const next = await mkdtemp(join(dir, `..${version}`));
    await chmod(next, 0o755);
    await Promise.all([...files.values()].map((file) => writeOne(next, file)));
    if (fsGroup !== undefined) await applyFsGroup(dir, fsGroup, { readOnly: true }); // before containers can see the files
    current = basename(next);
    await rm(join(dir, '..data_tmp'), { force: true });
    await symlink(current, join(dir, '..data_tmp'));
    await rename(join(dir, '..data_tmp'), join(dir, '..data'));
  }
  const missing = new Set([...files.keys()].map((path) => path.split('/', 1)[0] ?? path));
  for (const entry of await readdir(dir, { withFileTypes: true })) {
    const { name } = entry;
    if (missing.delete(name) || name === '..data' || name === current) continue;
    // Other entries are mount points of nested volumes.
    if (entry.isSymbolicLink() || name.startsWith('..')) await rm(join(dir, name), { recursive: true, force: true });
  }
  await Promise.all([...missing].map((name) => symlink(join('..data', name), join(dir, name))));
}

/** Whether the volume has been written completely before. */
export async function isWritten(dir: string): Promise<boolean> {
  return (await readlink(join(dir, '..data')).catch(() => undefined)) !== undefined;
}

async function writeOne(folder: string, { path, data, mode, owner }: VolumeFile): Promise<void> {
  await mkdir(dirname(join(folder, path)), { recursive: true, mode: 0o755 });
  await writeFile(join(folder, path), data, { mode: 0o600 });
  await chmod(join(folder, path), mode); // whatever the umask says
  // Where this process may not give files away, containers are no other users either.
  if (owner !== undefined) await chown(join(folder, path), owner, process.getgid?.() ?? 0).catch(() => {});
}

async function hasFiles(dir: string, files: ReadonlyMap<string, VolumeFile>): Promise<boolean> {
  const entries = await readdir(dir, { recursive: true, withFileTypes: true });
  if (entries.filter((entry) => entry.isFile()).length !== files.size) return false;
  const same = await Promise.all([...files].map(async ([path, { data }]) => data.equals(await readFile(join(dir, path)))));
  return same.every(Boolean);
}

/** @throws VolumeError for a path that would leave the volume */
function checkPath(path: string): void {
  const clean = normalize(path);
  if (path === '' || clean.startsWith('/') || clean.split('/').some((part) => part.startsWith('..')))
    throw new VolumeError(`invalid path: ${path}`);
}
