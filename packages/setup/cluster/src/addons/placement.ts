import { resourceTypes } from '@flotilla/api';
import type { InformerFactory } from '@flotilla/client';
import { type AddonName, disabledAddonsKey, hasAddon, storedDisabledAddons } from '../topology/addon-names.js';
import type { Cluster } from '../topology/cluster.js';
import { addonHosts } from '../topology/processes.js';
import { addonNamespace } from './catalog.js';
import type { Member } from './endpoint-objects.js';

/** Which add-ons a cluster has, and where they run. All control planes must agree on it. */
export interface Placement {
  isEnabled(name: AddonName): boolean;
  membersOf(name: AddonName): readonly Member[];
}

/** The add-on placement of a local or Docker Compose cluster, whose hosts are fixed. */
export function fixedPlacement(cluster: Cluster): Placement {
  return {
    isEnabled: (name) => hasAddon(cluster, name),
    membersOf: (name) => addonHosts(cluster, name),
  };
}

/**
 * The add-on placement of a cluster created by `flotilla init`, where every control plane runs every add-on.
 * Control planes are the Nodes labelled as such, and the hosts of running API servers, whose Nodes may be
 * missing.
 * @param cluster as this machine knows it; the settings in the API take precedence
 */
export function machinePlacement(cluster: Cluster, informers: InformerFactory): Placement {
  const nodes = informers.informer(resourceTypes.nodes, { labelSelector: 'node-role.kubernetes.io/control-plane' });
  const servers = informers.informer(resourceTypes.endpointSlices, {
    namespace: 'default',
    fieldSelector: 'metadata.name=kubernetes',
  });
  const settings = informers.informer(resourceTypes.configMaps, {
    namespace: addonNamespace,
    fieldSelector: 'metadata.name=kubeadm-config',
  });
  return {
    isEnabled(name) {
      const stored = settings.list()[0]?.data?.[disabledAddonsKey];
      return stored === undefined ? hasAddon(cluster, name) : !storedDisabledAddons(stored).includes(name);
    },
    membersOf() {
      const members = new Map<string, Member>();
      for (const { addresses } of servers.list()[0]?.endpoints ?? [])
        for (const address of addresses) members.set(address, { address });
      for (const { metadata, status } of nodes.list()) {
        const address = status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
        if (address !== undefined) members.set(address, { address, name: metadata.name });
      }
      return [...members.values()];
    },
  };
}
