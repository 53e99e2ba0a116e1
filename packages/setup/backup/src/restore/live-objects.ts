import { ignoreNotFound, type KubernetesObject, type Persisted } from '@flotilla/api';
import { ConfigError, errorMessage } from '@flotilla/base';
import type { ApiClient, ResourceClient } from '@flotilla/client';
import { resourceMapper } from '@flotilla/cluster';

export interface RestoreItem {
  readonly saved: Persisted;
  readonly resource: ResourceClient<KubernetesObject>;
  /** The object in the running cluster that has the backed-up object's name, if any. */
  readonly existing: Persisted | undefined;
}

export const titleOf = ({ kind, metadata }: KubernetesObject) => `${kind} ${metadata.name}`;

/**
 * Looks up saved objects in the running cluster.
 * @param errors receives the custom resources whose kind it does not serve
 * @throws ConfigError if one of them is being deleted
 */
export async function findLiveObjects(
  client: ApiClient,
  objects: readonly Persisted[],
  errors: string[],
): Promise<readonly RestoreItem[]> {
  const typeOf = resourceMapper(client);
  const items: RestoreItem[] = [];
  for (const saved of objects) {
    const type = await typeOf(saved).catch((error: unknown) => {
      if (!saved.apiVersion.includes('.')) throw error;
      errors.push(`${titleOf(saved)}: ${errorMessage(error)}`);
    });
    if (type === undefined) continue;

    const resource = client.resource(type);
    const { name, namespace } = saved.metadata;
    const existing = await resource.get(name, { namespace }).catch(ignoreNotFound);
    if (existing?.metadata.deletionTimestamp !== undefined)
      throw new ConfigError(`${titleOf(saved)} is being deleted; try again when it is gone`);
    items.push({ saved, resource, existing });
  }
  return items;
}

/**
 * Looks up the owners that the restore does not create, such as cluster-scoped ones.
 * @returns the current UID of each that exists, by its saved UID
 */
export async function findOtherOwners(client: ApiClient, objects: readonly Persisted[]): Promise<ReadonlyMap<string, string>> {
  const typeOf = resourceMapper(client);
  const seen = new Set(objects.map(({ metadata }) => metadata.uid));
  const uids = new Map<string, string>();
  for (const { metadata } of objects) {
    for (const owner of metadata.ownerReferences ?? []) {
      if (seen.has(owner.uid)) continue;
      seen.add(owner.uid);

      const type = await typeOf({ ...owner, metadata: {} }).catch((error: unknown) => {
        if (!(error instanceof ConfigError)) throw error;
      });
      if (type === undefined) continue;

      const namespace = type.namespaced ? metadata.namespace : undefined;
      const live = await client.resource(type).get(owner.name, { namespace }).catch(ignoreNotFound);
      // The garbage collector would delete the dependents of an owner that is being deleted.
      if (live !== undefined && live.metadata.deletionTimestamp === undefined) uids.set(owner.uid, live.metadata.uid);
    }
  }
  return uids;
}
