import { hasReason, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { isAllowed } from './access-review.ts';
import { accessReviewsAtOnce } from './limits.ts';

/**
 * The namespaces of a user who may not list the pods of all.
 * @param client the dashboard's own, because such a user may not list namespaces either
 * @returns those in which the user may list pods; undefined if that is everywhere; only that of its kubeconfig is
 * considered if `client` may not list namespaces
 * @throws StatusError
 */
export async function namespacesOf(user: ApiClient, client: ApiClient): Promise<readonly string[] | undefined> {
  const mayListPods = (namespace: string) =>
    isAllowed({ resourceAttributes: { verb: 'list', resource: 'pods', namespace } }, user);
  if (await mayListPods('')) return undefined;

  const { items } = await client
    .resource(resourceTypes.namespaces)
    .list({ metadataOnly: true })
    .catch((error: unknown) => {
      if (hasReason(error, 'Forbidden')) return { items: [{ metadata: { name: client.defaultNamespace } }] };
      throw error;
    });
  const own: string[] = [];
  for (let first = 0; first < items.length; first += accessReviewsAtOnce) {
    const names = items.slice(first, first + accessReviewsAtOnce).map(({ metadata }) => metadata.name);
    const allowed = await Promise.all(names.map(mayListPods));
    own.push(...names.filter((_, index) => allowed[index]));
  }
  return own;
}
