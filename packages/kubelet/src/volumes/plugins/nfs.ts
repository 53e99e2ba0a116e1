import { mountNfs, readMounts } from '@flotilla/runtimes';
import { VolumeError } from '../payload.js';
import type { VolumePlugin } from './plugin.js';

/** A folder that a server shares. It needs the node's own NFS client, and the right to mount. */
export const nfs: VolumePlugin = {
  name: 'nfs',
  ownedByPod: false,
  handles: (volume) => volume.nfs !== undefined,
  async setUp({ nfs: source = { server: '', path: '' }, mountOptions = [] }, dir, { canMount }) {
    if (!canMount)
      throw new VolumeError('cannot mount the NFS volume: this node lacks the privilege to mount; use a node that runs as root');
    if ((await readMounts()).some(({ path }) => path === dir)) return dir;
    await mountNfs(`${source.server}:${source.path}`, dir, [...(source.readOnly === true ? ['ro'] : []), ...mountOptions]);
    return dir;
  },
};
