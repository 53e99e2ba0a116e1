import { claimNamesOf, type Pod } from '@flotilla/api';
import type { NodeInfo } from '../../cache/node-info.js';
import { stateKey } from '../../framework/cycle-state.js';
import type { Plugin } from '../../framework/plugin.js';
import type { Storage } from '../../storage/storage.js';

type Source = Pick<Storage, 'claim' | 'volume' | 'storageClass' | 'csiNode'>;

/** The driver of each volume, by the volume's unique name. */
type Volumes = ReadonlyMap<string, string>;

const tooMany = { reasons: ['node(s) exceed max volume count'] };
const wantedKey = stateKey<Volumes>('NodeVolumeLimits');

/** Enforces the volume limits in a node's CSINode. A volume that several of its pods use counts once. */
export function nodeVolumeLimits(storage: Source): Plugin {
  return {
    name: 'NodeVolumeLimits',
    wakes: (event) => event.type === 'podDeleted' || event.type === 'nodeAdded' || event.type === 'storageChanged',
    preFilter(state, { pod }) {
      const wanted = volumesOf([pod], storage);
      if (wanted.size === 0) return 'skip';
      state.write(wantedKey, wanted);
      return undefined;
    },
    filter(state, _pod, node) {
      const limits = limitsOf(node, storage);
      if (limits.size === 0) return undefined;
      const pods = [...node.pods()].map(({ pod }) => pod);
      const all = new Map([...volumesOf(pods, storage), ...(state.read(wantedKey) ?? [])]);
      const wanted = new Set(state.read(wantedKey)?.values());
      const count = (driver: string) => [...all.values()].filter((one) => one === driver).length;
      return [...limits].some(([driver, limit]) => wanted.has(driver) && count(driver) > limit) ? tooMany : undefined;
    },
  };
}

function limitsOf({ name }: NodeInfo, storage: Source): ReadonlyMap<string, number> {
  const drivers = storage.csiNode(name)?.spec.drivers ?? [];
  return new Map(
    drivers.flatMap((driver) => (driver.allocatable?.count === undefined ? [] : [[driver.name, driver.allocatable.count]])),
  );
}

/** An unbound claim counts for the driver that will provision it. */
function volumesOf(pods: readonly Pod[], storage: Source): Volumes {
  const volumes = new Map<string, string>();
  for (const pod of pods) {
    const { namespace = '' } = pod.metadata;
    for (const name of claimNamesOf(pod)) {
      const { volumeName = '', storageClassName = '' } = storage.claim(namespace, name)?.spec ?? {};
      const volume = storage.volume(volumeName);
      const { driver, volumeHandle } = volume?.spec?.csi ?? {};
      const maker = volume === undefined ? storage.storageClass(storageClassName)?.provisioner : driver;
      if (maker !== undefined) volumes.set(`${maker}/${volumeHandle ?? `${namespace}/${name}`}`, maker);
    }
  }
  return volumes;
}
