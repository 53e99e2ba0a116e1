import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** Selected fields of a line of /proc/self/mountinfo. */
export interface MountPoint {
  readonly path: string;
  /** The mount options, such as `rw`, `nosuid` and `nodev`. */
  readonly options: readonly string[];
  readonly type: string;
  /** The device number and the directory within its file system. Mounts of the same files have the same source. */
  readonly source: string;
  /** Whether the mount has shared propagation. */
  readonly isShared: boolean;
}

/** Lists the mounts in this process's mount namespace. Later entries cover earlier ones. */
export async function readMounts(): Promise<readonly MountPoint[]> {
  return parseMountInfo(await readFile('/proc/self/mountinfo', 'utf8'));
}

/** See proc(5). Blanks and backslashes in paths are written as octal numbers. */
export function parseMountInfo(text: string): readonly MountPoint[] {
  return text.split('\n').flatMap((line) => {
    const fields = line.split(' ');
    const path = fields[4];
    const options = fields[5];
    if (path === undefined || options === undefined) return [];
    const type = fields[fields.indexOf('-') + 1] ?? '';
    const isShared = fields.slice(6, fields.indexOf('-')).some((field) => field.startsWith('shared:'));
    return [{ path: unescapeOctal(path), options: options.split(','), type, source: `${fields[2]} ${fields[3]}`, isShared }];
  });
}

/** The mounts at or below a directory, in unmount order: deepest and most recent first. */
export function mountsBelow(mounts: readonly MountPoint[], folder: string): readonly MountPoint[] {
  return mounts.filter(({ path }) => path === folder || path.startsWith(`${folder}/`)).reverse();
}

/**
 * Unmounts everything at or below a directory. A mount that contains others is made private and
 * detached as a whole: if it is a bind mount, unmounting those would also unmount their originals.
 *
 * @throws Error with the message of umount(8), such as "target is busy"
 */
export async function unmountBelow(folder: string): Promise<void> {
  const mounted = async () => mountsBelow(await readMounts(), folder).map(({ path }) => path);
  // Each pass uncovers the mounts that were hidden under others.
  for (let paths = await mounted(), passes = paths.length; paths.length > 0; paths = await mounted()) {
    if (passes-- === 0) throw new Error(`failed to unmount ${paths[0]}: it is still mounted`);
    for (const path of new Set(paths)) {
      if (paths.some((outer) => path.startsWith(`${outer}/`))) continue;
      const hasChildren = paths.some((inner) => inner.startsWith(`${path}/`));
      if (hasChildren) await run('mount', ['--make-rprivate', path]);
      await run('umount', [...(hasChildren ? ['--lazy'] : []), path]);
    }
  }
}

/** @throws Error with the message of mount(8) */
export async function mountTmpfs(folder: string, options: string): Promise<void> {
  await run('mount', ['-t', 'tmpfs', '-o', options, 'tmpfs', folder]);
}

/** @throws Error with the message of mount(8) */
export async function mountHugetlbfs(folder: string, options: string): Promise<void> {
  await run('mount', ['-t', 'hugetlbfs', '-o', options, 'nodev', folder]);
}

/** @throws Error with the message of mount(8) */
export async function mountNfs(source: string, folder: string, options: readonly string[]): Promise<void> {
  await run('mount', ['-t', 'nfs', ...(options.length > 0 ? ['-o', options.join(',')] : []), source, folder]);
}

/**
 * The flags that are locked on a mount inherited from another user namespace. A bind mount of the
 * path must repeat them, or the kernel rejects it.
 * @returns a subset of `nosuid`, `nodev` and `noexec`
 */
export function lockedOptions(mounts: readonly MountPoint[], path: string): readonly string[] {
  return (mountOf(mounts, path)?.options ?? []).filter((option) => ['nosuid', 'nodev', 'noexec'].includes(option));
}

/** The mount that contains a path, which must have no symbolic links. */
export function mountOf(mounts: readonly MountPoint[], path: string): MountPoint | undefined {
  const holds = ({ path: at }: MountPoint) => at === '/' || path === at || path.startsWith(`${at}/`);
  return mounts
    .filter(holds)
    .reduce((best, one) => (one.path.length >= (best?.path.length ?? 0) ? one : best), undefined as MountPoint | undefined);
}

/**
 * Gives the mount that contains the path shared propagation, so that new mounts propagate to and
 * from namespaces derived from this one.
 * @throws Error with the message of mount(8)
 */
export async function shareMountOf(path: string): Promise<void> {
  const mount = mountOf(await readMounts(), path);
  if (mount !== undefined && !mount.isShared) await run('mount', ['--make-shared', mount.path]);
}

function unescapeOctal(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 8)));
}
