import { existsSync } from 'node:fs';
import { mkdir, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { HostPathVolumeSource } from '@flotilla/api';
import { ignoreCodes } from '@flotilla/base';
import { VolumeError } from '../payload.js';
import type { VolumePlugin } from './plugin.js';

type Entry = Awaited<ReturnType<typeof stat>> | undefined;

/** The check for each hostPath `type`, and its description in Kubernetes' error message. */
const wanted: Readonly<Record<string, { readonly is: (entry: NonNullable<Entry>) => boolean; readonly what: string }>> = {
  Directory: { is: (entry) => entry.isDirectory(), what: 'a directory' },
  DirectoryOrCreate: { is: (entry) => entry.isDirectory(), what: 'a directory' },
  File: { is: (entry) => entry.isFile(), what: 'a file' },
  FileOrCreate: { is: (entry) => entry.isFile(), what: 'a file' },
  Socket: { is: (entry) => entry.isSocket(), what: 'a socket file' },
  CharDevice: { is: (entry) => entry.isCharacterDevice(), what: 'a character device' },
  BlockDevice: { is: (entry) => entry.isBlockDevice(), what: 'a block device' },
};

/** A file or directory of the host. */
export const hostPath: VolumePlugin = {
  name: 'host-path',
  ownedByPod: false,
  handles: (volume) => volume.hostPath !== undefined,
  async setUp({ hostPath: given = { path: '/' } }, _dir, { canMount, hostPaths, logs, rejectUnlessUpgraded }) {
    const source = { ...given, path: await logs.hostPath(await hostPaths.locateHostPath(given.path)) };
    // A directory that the machine has, such as /run, may be missing among the node's private paths.
    const places = [given.path, source.path, hostPaths.privatePath(source.path)];
    if (given.type === 'FileOrCreate' && !places.some((path) => existsSync(dirname(path))))
      rejectUnlessUpgraded(
        `the directory of hostPath ${given.path} does not exist; add a volume of type DirectoryOrCreate for it`,
      );
    try {
      return await prepareHostPath(source);
    } catch (error) {
      // A rootless node cannot create paths such as /data. They are created under its root
      // directory instead, where they last as long as the node.
      if (!canMount || !(error instanceof Error && 'code' in error && error.code === 'EACCES')) throw error;
      return prepareHostPath({ ...source, path: hostPaths.privatePath(source.path) });
    }
  },
};

/**
 * Checks or creates the path according to `type`.
 * @throws VolumeError
 */
async function prepareHostPath({ path, type = '' }: HostPathVolumeSource): Promise<string> {
  let found: Entry = await stat(path).catch(ignoreCodes('ENOENT', 'ENOTDIR', 'EACCES'));
  // Without a type nothing is checked, and a missing path becomes a directory, as container
  // runtimes would create one.
  if (found === undefined && (type === 'DirectoryOrCreate' || type === '')) {
    await mkdir(path, { recursive: true, mode: 0o755 });
    found = await stat(path);
  }
  if (found === undefined && type === 'FileOrCreate') {
    await mkdir(dirname(path), { recursive: true, mode: 0o755 });
    await writeFile(path, '', { mode: 0o644, flag: 'a' });
    found = await stat(path);
  }
  const want = wanted[type];
  if (want !== undefined && (found === undefined || !want.is(found)))
    throw new VolumeError(`hostPath type check failed: ${path} is not ${want.what}`);
  return path;
}
