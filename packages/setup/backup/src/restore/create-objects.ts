import { hasReason, type KubernetesObject, type Persisted, StatusError } from '@flotilla/api';
import { ConfigError, errorMessage } from '@flotilla/base';
import type { ApiClient, ResourceClient } from '@flotilla/client';
import { resourceMapper } from '@flotilla/cluster';
import type { Reporter } from '../reporter.js';
import { isKind, serviceFallbacks, toCreateBody } from './namespace-objects.js';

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
    const existing = await resource.get(name, { namespace }).catch((error: unknown) => {
      if (!hasReason(error, 'NotFound')) throw error;
      return undefined;
    });
    if (existing?.metadata.deletionTimestamp !== undefined)
      throw new ConfigError(`${titleOf(saved)} is being deleted; try again when it is gone`);
    items.push({ saved, resource, existing });
  }
  return items;
}

/**
 * Creates the missing objects, and then links them to their owners' new UIDs.
 * @returns the API server's rejections
 */
export async function createObjects(items: readonly RestoreItem[], reporter: Reporter): Promise<readonly string[]> {
  const uids = new Map(items.map(({ saved, existing }) => [saved.metadata.uid, existing?.metadata.uid]));
  const missing = items.filter(({ existing }) => existing === undefined);
  const rejections: string[] = [];
  const reject = (saved: Persisted, error: unknown) => {
    if (!(error instanceof StatusError)) throw error;
    rejections.push(`${titleOf(saved)}: ${error.message}`);
  };

  for (const item of missing) {
    reporter.progress(`Creating ${titleOf(item.saved)}`);
    try {
      uids.set(item.saved.metadata.uid, (await create(item, reporter)).metadata.uid);
    } catch (error) {
      reject(item.saved, error);
      // Stop if a Namespace or PVC is rejected, because a StatefulSet restored later would replace a missing
      // PVC with an empty one.
      if (['Namespace', 'PersistentVolumeClaim'].includes(item.saved.kind)) return rejections;
    }
  }

  for (const { saved, resource } of missing) {
    const { name, namespace, uid, ownerReferences: owners = [] } = saved.metadata;
    const ownerReferences = owners.map((owner) => ({ ...owner, uid: uids.get(owner.uid) })).filter((owner) => owner.uid);
    if (uids.get(uid) === undefined) continue;

    for (const owner of owners.filter((reference) => uids.get(reference.uid) === undefined))
      reporter.warn(`${titleOf(saved)} loses its owner ${owner.kind} ${owner.name}, which was not restored`);

    if (ownerReferences.length === 0) continue;
    await resource
      .patch(name, { metadata: { ownerReferences } }, { namespace, type: 'merge' })
      .catch((error: unknown) => reject(saved, error));
  }

  return rejections;
}

async function create({ saved, resource }: RestoreItem, reporter: Reporter): Promise<Persisted> {
  const { name, namespace } = saved.metadata;
  let object = toCreateBody(saved);
  const fallbacks = isKind(object, 'v1/Service') ? [...serviceFallbacks(object)] : [];
  for (;;) {
    try {
      return await resource.create(object);
    } catch (error) {
      // A controller may have created the default ServiceAccount first, without the saved imagePullSecrets, so update it.
      if (hasReason(error, 'AlreadyExists') && saved.kind === 'ServiceAccount')
        return resource.patch(name, object, { namespace, type: 'merge' });
      const fallback = hasReason(error, 'Invalid') ? fallbacks.shift() : undefined;
      if (fallback === undefined) throw error;
      reporter.warn(`${titleOf(saved)} gets a new address or port: ${errorMessage(error)}`);
      object = fallback;
    }
  }
}
