import { claimNamesOf } from '@flotilla/api';
import { stateKey } from '../../framework/cycle-state.js';
import type { Plugin } from '../../framework/plugin.js';
import type { Storage } from '../../storage/storage.js';

const topologies = ['topology.kubernetes.io/zone', 'topology.kubernetes.io/region'];
const elsewhere = { reasons: ['node(s) had no available volume zone'], unresolvable: true };

interface ZoneLimit {
  readonly key: string;
  readonly zones: readonly string[];
}

const limitsKey = stateKey<readonly ZoneLimit[]>('VolumeZone');

/** Matches the zone labels of volumes, in which `__` separates zones. A node without such labels matches all zones. */
export function volumeZone(storage: Pick<Storage, 'claim' | 'volume'>): Plugin {
  return {
    name: 'VolumeZone',
    wakes: (event) => event.type === 'storageChanged' || event.type === 'nodeAdded' || event.type === 'nodeUpdated',
    preFilter(state, { pod }) {
      const limits = claimNamesOf(pod).flatMap((name) => {
        const { volumeName = '' } = storage.claim(pod.metadata.namespace ?? '', name)?.spec ?? {};
        const labels = storage.volume(volumeName)?.metadata.labels ?? {};
        return topologies.flatMap((key) => (labels[key] === undefined ? [] : [{ key, zones: labels[key].split('__') }]));
      });
      if (limits.length === 0) return 'skip';
      state.write(limitsKey, limits);
      return undefined;
    },
    filter(state, _pod, { labels }) {
      const isElsewhere = ({ key, zones }: ZoneLimit) => labels[key] !== undefined && !zones.includes(labels[key]);
      return state.read(limitsKey)?.some(isElsewhere) === true ? elsewhere : undefined;
    },
  };
}
