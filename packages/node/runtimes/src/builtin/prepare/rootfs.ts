import { chmodSync, chownSync, closeSync, mkdirSync, openSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { entryAt, resolveInRoot } from '../../resolve-in-root.ts';
import { RuntimeError } from '../../runtime.ts';
import { runHostTool } from '../host-tools.ts';
import { type Host, kernelAtLeast } from '../oci/host.ts';
import { rootfsName } from '../oci/spec.ts';

/** The directory of a bundle that holds all that the container writes. */
export const writableName = 'writable';
const accountFileBytesMax = 16 * 1024 * 1024;

export interface Layers {
  readonly dir: string;
  /** The names of the image's layer directories in `dir`, lowest layer first. */
  readonly names: readonly string[];
  /** The host ID of the container's root, if the layers are ID-mapped. */
  readonly rootId?: number | undefined;
  /** True if the writable layer may be mounted again, even after a power cut. */
  readonly isDurable?: boolean;
}

/**
 * Mounts an image with a writable layer in a bundle.
 * @returns the mount point
 */
export async function mountRootfs(bundle: string, layers: Layers, host: Host, seLinuxLabel?: string): Promise<string> {
  const rootfs = join(bundle, rootfsName);
  const upper = join(bundle, writableName, 'upper');
  const isNew = entryAt(upper) === undefined;
  for (const dir of [rootfs, upper, join(bundle, 'work')]) mkdirSync(dir, { recursive: true });
  if (isNew) chmodSync(upper, 0o755);
  if (isNew && layers.rootId !== undefined) chownSync(upper, layers.rootId, layers.rootId);
  // Keep absolute host paths out of the mount options, because they may contain commas or colons. Relative
  // names also fit 127 layers into the 4,096 bytes allowed.
  const options = [
    `lowerdir=${[...new Set([...layers.names].reverse())].join(':')}`,
    `upperdir=/proc/self/fd/3/${writableName}/upper`,
    'workdir=/proc/self/fd/3/work',
    // Without `volatile`, each unmount syncs the host's whole file system. It is safe for a writable
    // layer that is never mounted twice.
    ...(kernelAtLeast('5.10') && !layers.isDurable ? ['volatile'] : []),
    // With an index, the mount would fail while the kernel still syncs the previous one.
    ...(layers.isDurable ? ['index=off'] : []),
    ...(host.rootless ? ['userxattr'] : []),
    ...(host.restrictsDevices ? [] : ['nodev']),
    ...(seLinuxLabel === undefined ? [] : [`context="${seLinuxLabel}"`]),
  ];
  const descriptor = openSync(bundle, 'r');
  try {
    const mount = ['mount', '-n', '-t', 'overlay', '-o', options.join(','), 'overlay', rootfs];
    await runHostTool(mount, { cwd: layers.dir, descriptors: [descriptor] });
  } finally {
    closeSync(descriptor);
  }
  return rootfs;
}

/** Resolves a path inside the root file system to a path on the node. */
export function pathInRootfs(rootfs: string, path: string): string {
  const onNode = (inside: string) => join(rootfs, inside);
  return onNode(resolveInRoot(path, onNode));
}

/** Docker adds these to every container. Programs choose their directories and addresses by the first, and `df` reads the second. */
export function addDockerFiles(rootfs: string): void {
  const marker = join(rootfs, '.dockerenv');
  if (entryAt(marker) === undefined) writeFileSync(marker, '', { flag: 'wx', mode: 0o755 });

  const etc = pathInRootfs(rootfs, '/etc');
  if (entryAt(etc)?.isDirectory() && entryAt(join(etc, 'mtab')) === undefined) symlinkSync('/proc/mounts', join(etc, 'mtab'));
}

/** `/etc/passwd` or `/etc/group` of an image; empty unless it is a regular file. */
export function readAccountFile(rootfs: string, path: string): string {
  const file = pathInRootfs(rootfs, path);
  const entry = entryAt(file);
  if (entry?.isFile() !== true) return '';
  if (entry.size > accountFileBytesMax)
    throw new RuntimeError(`${path} of the image is larger than ${accountFileBytesMax} bytes`);
  return readFileSync(file, 'utf8');
}
