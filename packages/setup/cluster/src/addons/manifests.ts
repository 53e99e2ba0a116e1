import { apiVersionOf, hasReason, type KubernetesObject, type ResourceNames, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { ConfigError } from '@flotilla/process';

/**
 * Checks that an object has a name, which apply needs to look it up.
 * @throws ConfigError with the message of `kubectl apply`
 */
export function checkAppliedName(object: KubernetesObject, type: ResourceNames, defaultNamespace: string, path: string): void {
  const { name = '', generateName = '', namespace = defaultNamespace } = object.metadata;
  if (name !== '') return;
  if (generateName !== '') throw new ConfigError(`from ${generateName}: cannot use generate name with apply`);
  const { group, version, plural, kind, namespaced } = type;
  const place = `Resource: "${group}/${version}, Resource=${plural}", GroupVersionKind: "${group}/${version}, Kind=${kind}"`;
  throw new ConfigError(
    `error when retrieving current configuration of:\n${place}\nName: "", Namespace: "${namespaced ? namespace : ''}"\n` +
      `from server for: "${path}": resource name may not be empty`,
  );
}

/** @throws ConfigError when this build knows no such kind */
export function typeOf(object: KubernetesObject): ResourceNames {
  const type = Object.values(resourceTypes).find((one) => one.kind === object.kind && apiVersionOf(one) === object.apiVersion);
  if (type === undefined) throw new ConfigError(`no matches for kind "${object.kind}" in version "${object.apiVersion}"`);
  return type;
}

/**
 * Creates an object of a built-in kind, or merges it into the existing one. Fields that it omits stay.
 */
export async function applyObject(client: ApiClient, object: KubernetesObject): Promise<'created' | 'configured'> {
  const resource = client.resource(typeOf(object));
  const { name = '', namespace = client.defaultNamespace } = object.metadata;
  const existing = await resource.get(name, { namespace }).catch((error: unknown) => {
    if (hasReason(error, 'NotFound')) return undefined;
    throw error;
  });
  if (existing === undefined) {
    try {
      await resource.create(object);
      return 'created';
    } catch (error) {
      if (!hasReason(error, 'AlreadyExists')) throw error;
      // Another command has created it in the meantime.
    }
  }
  await resource.patch(name, object, { type: 'strategic', namespace });
  return 'configured';
}
