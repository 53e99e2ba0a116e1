import { type KubernetesObject, type Persisted, type ResourceNames, resourceTypes, statusErrors } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { type ReportOutput, why } from '@flotilla/why';

const kinds: readonly ResourceNames[] = Object.values(resourceTypes);

/**
 * The path parameters of the `/why` route. For a cluster-scoped object, `namespace` is empty, as in
 * `/why/namespaces//old`.
 */
export type ExplainPath = Readonly<Record<'plural' | 'namespace' | 'name', string>>;

/**
 * Explains an object's state from what the user may read.
 * @throws StatusError
 */
export async function explain({ plural, namespace, name }: ExplainPath, client: ApiClient): Promise<ReportOutput> {
  const type = kinds.find((one) => one.plural === plural);
  if (type === undefined || name === '') throw statusErrors.notFoundPath();
  const object: Persisted<KubernetesObject> = await client.resource(type).get(name, type.namespaced ? { namespace } : {});
  return why(client, type, object);
}
