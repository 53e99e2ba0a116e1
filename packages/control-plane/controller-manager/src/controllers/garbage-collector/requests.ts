import { hasReason, type OwnerReference, type Persisted } from '@flotilla/api';
import type { ApiClient, ServedResource } from '@flotilla/client';
import { isAbsence } from '../../shared/not-found.js';
import type { ObjectId } from './resources.js';

interface Deps {
  readonly client: ApiClient;
}

/** Removes the owner references with these UIDs. */
export function disown(
  resource: ServedResource,
  object: Persisted,
  goneUids: readonly string[],
  deps: Deps,
  signal: AbortSignal,
): Promise<void> {
  const owners = object.metadata.ownerReferences?.filter((owner) => !goneUids.includes(owner.uid)) ?? [];
  return setOwners(resource, object, owners, deps, signal);
}

/**
 * Replaces the object's owner references.
 * @throws StatusError Conflict if the object was replaced or its owners have changed
 */
export async function setOwners(
  resource: ServedResource,
  { metadata }: Persisted,
  ownerReferences: readonly OwnerReference[],
  deps: Deps,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, uid, resourceVersion } = metadata;
  const patch = { metadata: { uid, resourceVersion, ownerReferences } };
  const objects = deps.client.resource(resource);
  try {
    await ignoringAbsence(objects.patch(name, patch, { namespace, type: 'merge', signal }), name);
  } catch (conflict) {
    if (!hasReason(conflict, 'Conflict')) throw conflict;
    // Retry with a JSON patch that tests only the UID and owners. A constantly updated object would
    // otherwise always conflict.
    const operations = [
      { op: 'test', path: '/metadata/uid', value: uid },
      { op: 'test', path: '/metadata/ownerReferences', value: metadata.ownerReferences },
      { op: 'replace', path: '/metadata/ownerReferences', value: ownerReferences },
    ];
    await ignoringAbsence(objects.patch(name, operations, { namespace, type: 'json', signal }), name).catch((error: unknown) => {
      throw hasReason(error, 'Invalid') ? conflict : error; // a failed JSON patch `test` is reported as Invalid
    });
  }
}

export async function removeFinalizer(
  resource: ServedResource,
  { metadata }: Persisted,
  finalizer: string,
  deps: Deps,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, uid, resourceVersion } = metadata;
  const finalizers = metadata.finalizers?.filter((one) => one !== finalizer) ?? [];
  const patch = { metadata: { uid, resourceVersion, finalizers } };
  await ignoringAbsence(deps.client.resource(resource).patch(name, patch, { namespace, type: 'merge', signal }), name);
}

/**
 * Reads the object from the API server, bypassing the cache.
 * @returns undefined if no object has this name and UID
 */
export async function getLive(id: ObjectId, deps: Deps, signal: AbortSignal): Promise<Persisted | undefined> {
  try {
    const live = await deps.client.resource(id.resource).get(id.name, { namespace: id.namespace, signal });
    return live.metadata.uid === id.uid ? live : undefined;
  } catch (error) {
    if (isAbsence(error, id.name)) return undefined;
    throw error;
  }
}

export async function ignoringAbsence(work: Promise<unknown>, name: string): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!isAbsence(error, name)) throw error;
  }
}
