import type { KubernetesObject } from '@flotilla/api';
import { type ApiClient, discoverVersion, type ServedResource } from '@flotilla/client';
import { ConfigError } from '@flotilla/process';

const discoveryTimeoutMs = 30_000;

/**
 * Returns a function that finds the resource of a manifest's object, or throws a ConfigError with kubectl's message.
 * It requests each group version once, and again only for a kind that is missing: an earlier object may have been its CRD.
 * @param signal replaces the timeout of discovery requests
 */
export function resourceMapper(client: ApiClient, signal?: AbortSignal): (object: KubernetesObject) => Promise<ServedResource> {
  const cache = new Map<string, readonly ServedResource[]>();
  return async ({ apiVersion, kind }) => {
    const cached = () => cache.get(apiVersion)?.find((candidate) => candidate.kind === kind);
    const [, group = '', version] = /^(?:([a-z0-9][-a-z0-9.]*)\/)?([a-z0-9][-a-z0-9]*)$/.exec(apiVersion) ?? [];
    if (cached() === undefined && version !== undefined)
      cache.set(apiVersion, await discoverVersion(client, group, version, signal ?? AbortSignal.timeout(discoveryTimeoutMs)));

    const resource = cached();
    if (resource === undefined)
      throw new ConfigError(`no matches for kind "${kind}" in version "${apiVersion}"; ensure CRDs are installed first`);
    return resource;
  };
}
