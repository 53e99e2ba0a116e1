import { type Definition, statusErrors } from '@flotilla/api';
import type { GetRequest, ObjectAnswer } from '../requests/registry.js';
import type { StoredObject } from '../storage/stored-object.js';
import { shownAnswer } from './answers.js';
import { snapshotForRead } from './list.js';
import { type RegistryContext, resourceOf } from './registry-context.js';
import { freshnessOfGet } from './resource-version.js';

export async function getObject(context: RegistryContext, definition: Definition, request: GetRequest): Promise<ObjectAnswer> {
  const stored = await readObject(context, definition, request);
  if (stored === undefined) throw statusErrors.notFound(resourceOf(definition), request.name);
  return shownAnswer(200, context.caches.view(definition), stored);
}

export async function readObject(
  context: RegistryContext,
  definition: Definition,
  request: GetRequest,
): Promise<StoredObject | undefined> {
  const { keys, caches, objects } = context;
  const key = keys.object(definition, request.namespace, request.name);
  const freshness = freshnessOfGet(request.resourceVersion);
  // A resource that nobody lists or watches is not worth a cache.
  if (caches.existing(definition) === undefined) return objects.get(key);
  const snapshot = await snapshotForRead(context, definition, freshness, request.signal);
  return (snapshot?.objects ?? objects).get(key);
}
