import { existsSync } from 'node:fs';
import { chmod, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { applyFsGroup } from '../ownership.js';
import { VolumeError } from '../payload.js';
import { hasTmpfs, mountPodTmpfs } from '../tmpfs.js';
import type { VolumePlugin } from './plugin.js';

/** A directory on disk or in memory, until its pod finishes. Its mode and group are set once: containers may change them. */
export const emptyDir: VolumePlugin = {
  name: 'empty-dir',
  ownedByPod: false, // setUp applies fsGroup
  handles: (volume) => volume.emptyDir !== undefined,
  async setUp({ emptyDir: { medium = '', sizeLimit } = {} }, dir, context, isNew) {
    if (medium !== '' && medium !== 'Memory')
      throw new VolumeError(`emptyDir medium "${medium}" is not supported; use Memory or omit it`);
    const marker = `${dir}.ready`; // cannot collide: volume names have no dots
    if (medium === 'Memory' && context.canMount && !(await hasTmpfs(dir))) {
      await rm(marker, { force: true });
      await mountPodTmpfs(dir, context, sizeLimit);
    }
    if (!isNew && existsSync(marker)) return dir;
    // A non-empty directory was set up by an older release that wrote no marker.
    if ((await readdir(dir)).length === 0) {
      if (((await stat(dir)).mode & 0o777) !== 0o777) await chmod(dir, 0o777); // regardless of the umask
      if (context.fsGroup !== undefined) await applyFsGroup(dir, context.fsGroup);
    }
    await writeFile(marker, '');
    return dir;
  },
};
