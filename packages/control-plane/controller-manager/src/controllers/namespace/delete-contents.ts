import { type KubernetesObject, type Persisted, StatusError } from '@flotilla/api';
import type { ApiClient, Discovery, ResourceClient, ServedResource } from '@flotilla/client';
import { tryEach } from '@flotilla/controller-kit';
import type { ContentDeletionReport } from './conditions.js';

type Tally = Map<string, number>;

/**
 * Deletes a namespace's contents: first its pods, and everything else once they are gone
 * (KEP-5080).
 * @throws the signal's reason; API errors go into the report
 */
export async function deleteNamespaceContents(
  client: ApiClient,
  namespace: string,
  { resources, failed }: Discovery,
  signal: AbortSignal,
): Promise<ContentDeletionReport> {
  const remaining: Tally = new Map();
  const finalizers: Tally = new Map();
  const failures: Error[] = [];
  const clear = async (resource: ServedResource) => {
    try {
      const left = await emptyOf(client.resource(resource), resource, namespace, signal);
      if (left.length > 0) remaining.set(`${resource.plural}.${resource.group}`, left.length);
      for (const finalizer of left.flatMap(({ metadata }) => metadata.finalizers ?? [])) {
        finalizers.set(finalizer, (finalizers.get(finalizer) ?? 0) + 1);
      }
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof Error)) throw error;
      failures.push(error);
    }
  };
  const contents = resources.filter(({ namespaced, verbs }) => namespaced && verbs.includes('delete'));
  const isPods = ({ group, plural }: ServedResource) => group === '' && plural === 'pods';
  for (const resource of contents.filter(isPods)) await clear(resource);
  if (remaining.size === 0) for (const resource of contents) if (!isPods(resource)) await clear(resource);
  return { undiscovered: failed, failures, remaining, finalizers };
}

/**
 * Deletes all objects of one resource in the namespace.
 * @returns the objects that remain, such as those with finalizers or a grace period
 */
async function emptyOf(
  client: ResourceClient<KubernetesObject>,
  { verbs }: ServedResource,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly KubernetesObject[]> {
  /** @returns undefined if the resource does not support list, or its CRD was deleted along with all its objects */
  const list = async (options: { readonly limit?: number } = {}) => {
    if (!verbs.includes('list')) return undefined;
    try {
      return await client.list({ ...options, namespace, signal });
    } catch (error) {
      if (isUnserved(error)) return undefined;
      throw error;
    }
  };
  // This list only saves a write. If it fails, the deletion may still work, and the last list reports the error.
  const firstPage = await list({ limit: 1 }).catch(() => undefined);
  if (firstPage?.items.length === 0 && !firstPage.metadata.continue) return [];
  const isDeleted = verbs.includes('deletecollection') && (await deleteCollection(client, namespace, signal));
  if (!isDeleted) await deleteEach(client, (await list())?.items ?? [], namespace, signal);
  return (await list())?.items ?? [];
}

/**
 * Deletes the resource's objects in the namespace with one request.
 * @returns false if the server does not support deletecollection for it, although discovery lists the verb
 */
async function deleteCollection(
  client: ResourceClient<KubernetesObject>,
  namespace: string,
  signal: AbortSignal,
): Promise<boolean> {
  try {
    await client.deleteCollection({ namespace, propagationPolicy: 'Background', signal });
    return true;
  } catch (error) {
    if (isUnserved(error)) return false;
    throw error;
  }
}

async function deleteEach(
  client: ResourceClient<KubernetesObject>,
  objects: readonly Persisted[],
  namespace: string,
  signal: AbortSignal,
): Promise<void> {
  await tryEach(objects, signal, async ({ metadata }) => {
    try {
      await client.delete(metadata.name, { namespace, propagationPolicy: 'Background', signal });
    } catch (error) {
      if (!isUnserved(error)) throw error;
    }
  });
}

function isUnserved(error: unknown): boolean {
  return error instanceof StatusError && (error.code === 404 || error.code === 405);
}
