import { chmod, stat } from 'node:fs/promises';
import { VolumeError } from '../payload.js';
import { hasTmpfs, mountPodTmpfs } from '../tmpfs.js';
import type { VolumePlugin } from './plugin.js';

/** A folder that lives as long as its pod, on disk or in memory. */
export const emptyDir: VolumePlugin = {
  name: 'empty-dir',
  ownedByPod: true,
  handles: (volume) => volume.emptyDir !== undefined,
  async setUp({ emptyDir: { medium = '', sizeLimit } = {} }, dir, context) {
    if (medium !== '' && medium !== 'Memory')
      throw new VolumeError(`emptyDir medium "${medium}" is not supported; use Memory or omit it`);
    if (medium === 'Memory' && context.canMount && !(await hasTmpfs(dir))) await mountPodTmpfs(dir, context, sizeLimit);
    // Whatever the umask says: a pod's users differ. What else it may have, such as a group for new files, stays.
    if (((await stat(dir)).mode & 0o777) !== 0o777) await chmod(dir, 0o777);
    return dir;
  },
};
