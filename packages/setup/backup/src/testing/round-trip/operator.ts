import { randomUUID } from 'node:crypto';
import { hasReason, ignoreNotFound, type KubernetesObject, type Persisted, resourceTypes } from '@flotilla/api';
import type { ApiClient, ResourceType } from '@flotilla/client';

interface Custom extends KubernetesObject {
  readonly spec: object;
}

const typeOf = (kind: string): ResourceType<Custom> => ({
  group: 'example.com',
  version: 'v1',
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});
const databases = typeOf('Database');
/** A Database owns one. It is listed after its owner, so the order of a backup would be wrong for it. */
const shards = typeOf('Shard');

export const definitions = [databases, shards].map(({ group, kind, plural }) => {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
  };
});

/** One round of an operator that generates a password and a Shard for each Database, and applies its settings without force. */
export async function reconcile(client: ApiClient, namespace: string): Promise<void> {
  for (const database of (await client.resource(databases).list({ namespace })).items) await reconcileDatabase(client, database);
}

async function reconcileDatabase(client: ApiClient, database: Persisted<Custom>): Promise<void> {
  const { name, namespace = '', uid, generation, finalizers = [], deletionTimestamp } = database.metadata;
  const options = { namespace, fieldManager: 'operator' };
  const apply = { ...options, type: 'apply' } as const;
  const resource = client.resource(databases);
  if (deletionTimestamp !== undefined) {
    await resource.patch(name, { metadata: { finalizers: null } }, { ...options, type: 'merge' }).catch(ignoreNotFound);
    return;
  }
  if (!finalizers.includes('example.com/cleanup'))
    await resource.patch(
      name,
      { metadata: { finalizers: [...finalizers, 'example.com/cleanup'] } },
      { ...options, type: 'merge' },
    );

  const type = { apiVersion: 'example.com/v1', kind: 'Database' };
  const metadata = { name: `${name}-generated`, namespace, ownerReferences: [{ ...type, name, uid, controller: true }] };
  const unlessPresent = (error: unknown) => {
    if (!hasReason(error, 'AlreadyExists')) throw error;
  };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data: { password: btoa(randomUUID()) } } as const;
  await client.resource(resourceTypes.secrets).create(secret, options).catch(unlessPresent);
  await client
    .resource(shards)
    .create({ ...type, kind: 'Shard', metadata, spec: { id: randomUUID() } }, options)
    .catch(unlessPresent);

  const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: database.spec };
  await client.resource(resourceTypes.configMaps).patch(metadata.name, settings, apply);
  await resource.patchStatus(name, { ...type, status: { observedGeneration: generation } }, apply);
}
