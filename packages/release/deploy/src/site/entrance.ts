import { ignoreNotFound, isReady, resourceTypes } from '@flotilla/api';
import { flotillaVersionIn, isOlderVersion } from '@flotilla/process';
import { ignoreForbidden, type Session } from '@flotilla/records';
import type { Entrance } from './addresses.ts';

/** Detects how the cluster runs. For a user who may not list a cluster's machines, the node address is the API's host. */
export async function entranceOf({ client, signal, apiHost }: Pick<Session, 'client' | 'signal' | 'apiHost'>): Promise<Entrance> {
  const read = (namespace: string, name: string) =>
    client.resource(resourceTypes.configMaps).get(name, { namespace, signal }).catch(ignoreNotFound).catch(ignoreForbidden);
  const [compose, kubeadmConfig, nodes] = await Promise.all([
    read('kube-public', 'flotilla-compose'),
    read('kube-system', 'kubeadm-config'),
    client.resource(resourceTypes.nodes).list({ signal }).catch(ignoreForbidden),
  ]);

  const olderNodes = (nodes?.items ?? []).flatMap(({ metadata, status }) => {
    const version = flotillaVersionIn(status?.nodeInfo?.kubeletVersion ?? '');
    return version !== undefined && isOlderVersion(version, '0.11') ? metadata.name : [];
  });

  const published = compose?.data?.['publishedAddress'];
  if (published !== undefined) return { kind: 'compose', nodeAddress: published, olderNodes };
  if (kubeadmConfig === undefined && apiHost.startsWith('127.')) return { kind: 'local', nodeAddress: apiHost, olderNodes };

  const addresses = (nodes?.items ?? []).filter(isReady).flatMap(({ status }) => status?.addresses ?? []);
  const best =
    addresses.find(({ type }) => type === 'ExternalIP') ??
    addresses.find(({ address }) => address === apiHost) ??
    addresses.find(({ type }) => type === 'InternalIP');
  return { kind: 'machines', nodeAddress: best?.address ?? apiHost, apiHost, olderNodes };
}
