import { ignoreNotFound, isReady, resourceTypes } from '@flotilla/api';
import { ignoreForbidden, type Session } from '../session.js';
import type { Entrance } from './addresses.js';

/** Detects how the cluster runs. For a user who may not read the objects that show it, the node address is the API's host. */
export async function entranceOf({ client, signal, apiHost }: Session): Promise<Entrance> {
  const inSystem = { namespace: 'kube-system', signal };
  const [kubeadmConfig, apiServers, nodes] = await Promise.all([
    client.resource(resourceTypes.configMaps).get('kubeadm-config', inSystem).catch(ignoreNotFound).catch(ignoreForbidden),
    client
      .resource(resourceTypes.leases)
      .list({ ...inSystem, labelSelector: 'apiserver.kubernetes.io/identity' })
      .catch(ignoreForbidden),
    client.resource(resourceTypes.nodes).list({ signal }).catch(ignoreForbidden),
  ]);

  if (kubeadmConfig === undefined) {
    // docker-compose.yml sets these hostnames, while the API servers of a local cluster have that of the machine.
    const hostnames = (apiServers?.items ?? []).map(({ metadata }) => metadata.labels?.['kubernetes.io/hostname'] ?? '');
    if (hostnames.some((name) => /^control-plane-\d$/.test(name))) return { kind: 'compose', nodeAddress: '127.0.0.1' };
    if (apiHost.startsWith('127.')) return { kind: 'local', nodeAddress: apiHost };
  }

  const addresses = (nodes?.items ?? []).filter(isReady).flatMap(({ status }) => status?.addresses ?? []);
  const best =
    addresses.find(({ type }) => type === 'ExternalIP') ??
    addresses.find(({ address }) => address === apiHost) ??
    addresses.find(({ type }) => type === 'InternalIP');
  return { kind: 'machines', nodeAddress: best?.address ?? apiHost };
}
