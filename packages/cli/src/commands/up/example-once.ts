import { join } from 'node:path';
import { type ConfigMap, resourceTypes } from '@flotilla/api';
import { ProgressDeadline } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { applyObject, checkoutRoot, readManifests } from '@flotilla/cluster';
import { systemClock } from '@flotilla/process';

export const exampleManifest = join(checkoutRoot, 'packages', 'examples', 'hello.yaml');
/** `nodePort` of the Service in the manifest. */
export const helloNodePort = 30_080;
const named = { namespace: 'default', fieldSelector: 'metadata.name=hello' };

/** Records that the example was created. It is an API object, so that backups include it. */
const marker: ConfigMap = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace: 'kube-system', name: 'flotilla-example-created' },
};

/**
 * Creates the example once in a cluster's life, so that changing or deleting it lasts.
 * @param again also in a cluster that had it before, unless it still does
 * @returns whether this call created it
 */
export async function createExampleOnce(client: ApiClient, again = false): Promise<boolean> {
  const markers = await client
    .resource(resourceTypes.configMaps)
    .list({ namespace: 'kube-system', fieldSelector: `metadata.name=${marker.metadata.name}` });
  if (markers.items.length > 0 && !again) return false;
  // Clusters from earlier releases lack the marker ConfigMap, so also skip the example if the cluster has a
  // user-created Service.
  const { items } = await client.resource(resourceTypes.services).list({ fieldSelector: 'metadata.namespace!=kube-system' });
  const isWanted = again ? !(await servesExample(client)) : items.every(({ metadata }) => metadata.name === 'kubernetes');
  if (isWanted) for (const object of readManifests(exampleManifest)) await applyObject(client, object);
  await applyObject(client, marker);
  return isWanted;
}

/** Whether the example has replicas and its node port, so that it can be expected to respond. */
export async function servesExample(client: ApiClient): Promise<boolean> {
  const [deployments, services] = await Promise.all([
    client.resource(resourceTypes.deployments).list(named),
    client.resource(resourceTypes.services).list(named),
  ]);
  return (
    deployments.items.some(({ spec }) => spec?.replicas !== 0) &&
    services.items.some(({ spec }) => spec?.ports?.some(({ nodePort }) => nodePort === helloNodePort))
  );
}

/** The conditions of the example's pods. A new one shows that it is still starting. */
export async function exampleMilestones(client: ApiClient): Promise<readonly string[]> {
  const { items } = await client.resource(resourceTypes.pods).list({ namespace: named.namespace, labelSelector: 'app=hello' });
  return items.flatMap(({ metadata, status }) =>
    (status?.conditions ?? []).map((condition) => `${metadata.name} ${condition.type} ${condition.status}`),
  );
}

/** The wait for an example from an earlier run is short, because its user may have changed it so that it never responds. */
export function existingExampleDeadline(): ProgressDeadline {
  return new ProgressDeadline(systemClock, 20_000, 120_000);
}
