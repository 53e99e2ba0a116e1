import { type ConfigMap, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { applyObject, readManifests } from '@flotilla/cluster';
import { exampleManifest } from '../up/example.js';

/** Records that the example was created. It is an API object, so that backups include it. */
const marker: ConfigMap = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace: 'kube-system', name: 'flotilla-example-created' },
};

/**
 * Creates the example once in a cluster's life, so that changing or deleting it lasts.
 * @returns whether this call created it
 */
export async function createExampleOnce(client: ApiClient): Promise<boolean> {
  const markers = await client
    .resource(resourceTypes.configMaps)
    .list({ namespace: 'kube-system', fieldSelector: `metadata.name=${marker.metadata.name}` });
  if (markers.items.length > 0) return false;
  // Clusters from earlier releases lack the marker ConfigMap, so also skip the example if the cluster has a
  // user-created Service.
  const services = await client.resource(resourceTypes.services).list({ fieldSelector: 'metadata.namespace!=kube-system' });
  const isNew = services.items.every(({ metadata }) => metadata.name === 'kubernetes');
  if (isNew) for (const object of readManifests(exampleManifest)) await applyObject(client, object);
  await applyObject(client, marker);
  return isNew;
}
