import { apiVersionOf, type Definition, type KubernetesObject, localConversion, withoutNulls } from '@flotilla/api';
import { defined } from '@flotilla/base';

/**
 * Converts an object to its storage version.
 * @throws StatusError if the conversion webhook fails
 */
export async function toStorage({ conversion }: Definition, object: KubernetesObject): Promise<KubernetesObject> {
  if (conversion === undefined) return object;
  if (!('remote' in conversion)) return conversion.toStorage(object);
  return only(await conversion.toStorage([object]));
}

/**
 * Converts an object to another version of its resource.
 * @throws StatusError if the conversion webhook fails
 */
export async function convertObject(object: KubernetesObject, from: Definition, to: Definition): Promise<KubernetesObject> {
  if (from === to) return object;
  // A webhook converts between any two versions. The storage version might lack fields that both of them have.
  if (to.conversion !== undefined && 'remote' in to.conversion) return only(await to.conversion.fromStorage([object]));
  const stored = await toStorage(from, object);
  return to.conversion?.fromStorage(stored) ?? stored;
}

/**
 * Converts an object for field management, which may have removed any field, even the metadata.
 * A custom resource is not defaulted, because a default would hide that its field was removed.
 * @throws StatusError if the conversion webhook fails
 */
export function convertPartial(object: KubernetesObject, from: Definition, to: Definition): Promise<KubernetesObject> {
  const remote = to.conversion !== undefined && 'remote' in to.conversion ? to.conversion : undefined;
  return remote?.fromPartial?.(object) ?? convertObject(object, from, to);
}

/** Synchronous `convertPartial`, for kinds without a conversion webhook. */
export function convertLocally(object: KubernetesObject, from: Definition, to: Definition): KubernetesObject {
  if (to.schema !== undefined) return { ...object, apiVersion: apiVersionOf(to) };
  const decoded = withoutNulls(object) as KubernetesObject; // in a built-in kind, null means absent
  const stored = localConversion(from)?.toStorage(decoded) ?? decoded;
  return localConversion(to)?.fromStorage(stored) ?? stored;
}

function only(objects: readonly KubernetesObject[]): KubernetesObject {
  return defined(objects[0], 'conversion returns one object per input');
}
