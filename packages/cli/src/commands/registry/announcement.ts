import { ignoreNotFound, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';

/** The ConfigMap in which tools such as Tilt and Skaffold look for a cluster's registry (KEP-1755). */
const key = { namespace: 'kube-public', name: 'local-registry-hosting' } as const;
const managedBy = 'app.kubernetes.io/managed-by';

/**
 * Announces the registry, or withdraws the announcement if `host` is undefined.
 * @returns false if another registry is announced, which stays
 */
export async function announceRegistry(client: ApiClient, host: string | undefined, signal?: AbortSignal): Promise<boolean> {
  const configMaps = client.resource(resourceTypes.configMaps);
  const options = { namespace: key.namespace, signal };
  const current = await configMaps.get(key.name, options).catch(ignoreNotFound);
  if (current !== undefined && current.metadata.labels?.[managedBy] !== 'flotilla') return false;

  if (host === undefined) {
    if (current !== undefined) await configMaps.delete(key.name, options);
    return true;
  }

  const data = { 'localRegistryHosting.v1': `host: "${host}"\n` };
  const metadata = { ...key, labels: { [managedBy]: 'flotilla' } };
  if (current === undefined) await configMaps.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data }, options);
  else await configMaps.update({ ...current, data }, options);
  return true;
}
