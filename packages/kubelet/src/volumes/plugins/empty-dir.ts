import { chmod, stat } from 'node:fs/promises';
import { quantityValue } from '@flotilla/api';
import { mountTmpfs, readMounts } from '@flotilla/runtimes';
import type { VolumePlugin } from './plugin.js';

/** A folder that lives as long as its pod, on disk or in memory. */
export const emptyDir: VolumePlugin = {
  name: 'empty-dir',
  ownedByPod: true,
  handles: (volume) => volume.emptyDir !== undefined,
  async setUp({ emptyDir: source }, dir, { canMount }) {
    if (source?.medium === 'Memory' && canMount && !(await readMounts()).some(({ path }) => path === dir)) {
      const size = source.sizeLimit === undefined ? [] : [`size=${quantityValue(source.sizeLimit)}`];
      await mountTmpfs(dir, ['mode=1777', ...size].join(','));
    }
    // Whatever the umask says: a pod's users differ. What else it may have, such as a group for new files, stays.
    if (((await stat(dir)).mode & 0o777) !== 0o777) await chmod(dir, 0o777);
    return dir;
  },
};
