import { type ConfigMap, hasReason, type Secret } from '@flotilla/api';
import type { ResourceClient } from '@flotilla/client';
import type { ConfigSource } from '../pod-model/environment.js';

interface ApiConfigSource extends ConfigSource {
  /** @returns undefined when there is no such object */
  secretObject(namespace: string, name: string): Promise<Secret | undefined>;
}

/** Maximum number of objects cached for API server outages. */
const cachedObjectsMax = 1_000;

/**
 * Reads ConfigMaps and Secrets from the API on every use (Kubernetes' change detection strategy
 * `Get`). While the API is unreachable it returns the last response, so that crashed containers can
 * still restart.
 */
export function apiConfigSource(configMaps: ResourceClient<ConfigMap>, secrets: ResourceClient<Secret>): ApiConfigSource {
  const known = new Map<string, unknown>();
  const read = async <T>(key: string, get: () => Promise<T>): Promise<T | undefined> => {
    try {
      const answer = await orUndefined(get());
      remember(known, key, answer);
      return answer;
    } catch (error) {
      if (!known.has(key) || hasReason(error, 'Forbidden', 'Unauthorized')) throw error;
      return known.get(key) as T | undefined; // The cast is safe, because the cache key includes the kind.
    }
  };
  const secretObject = (namespace: string, name: string) =>
    read(`secret/${namespace}/${name}`, () => secrets.get(name, { namespace }));
  return {
    secretObject,
    async configMap(namespace, name) {
      const map = await read(`configmap/${namespace}/${name}`, () => configMaps.get(name, { namespace }));
      return map === undefined ? undefined : { data: map.data ?? {}, binaryData: map.binaryData ?? {} };
    },
    async secret(namespace, name) {
      const secret = await secretObject(namespace, name);
      return secret === undefined ? undefined : (secret.data ?? {});
    },
  };
}

async function orUndefined<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (hasReason(error, 'NotFound')) return undefined;
    throw error;
  }
}

function remember(known: Map<string, unknown>, key: string, value: unknown): void {
  known.delete(key);
  known.set(key, value);
  const oldest = known.keys().next();
  if (known.size > cachedObjectsMax && oldest.done !== true) known.delete(oldest.value);
}
