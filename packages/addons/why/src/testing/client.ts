import { type Persisted, resourceTypes } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { ago } from './objects.ts';

/**
 * A client that lists these objects, and knows no log, port or disk.
 * @param intercept may delay or fail the request for a path
 */
export function clientOf(objects: readonly Persisted[], intercept?: (path: string) => unknown, clock?: Clock): ApiClient {
  async function request({ path }: { readonly path: string }) {
    await intercept?.(path);
    const [, namespace, plural] = /(?:\/namespaces\/([^/]+))?\/([^/]+)$/.exec(path) ?? [];
    const kind = Object.values(resourceTypes).find((type) => type.plural === plural)?.kind;
    return { items: objects.filter((one) => one.kind === kind && (!namespace || one.metadata.namespace === namespace)) };
  }
  const requestText = () => Promise.reject(new Error('unknown'));
  return { clock: clock ?? { wallMs: () => Date.parse(ago(0)) }, request, requestText } as unknown as ApiClient;
}
