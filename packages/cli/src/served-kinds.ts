import type { KubernetesObject } from '@flotilla/api';
import { type ApiClient, discover, discoverVersion, type ServedResource } from '@flotilla/client';
import { ConfigError } from '@flotilla/process';

const discoveryTimeoutMs = 30_000;

/**
 * Finds resources by what users type: `pods`, `pod`, `po`, `deployments.apps`, a category such as `all`, or several with commas.
 * @throws ConfigError with kubectl's message
 */
export async function findResources(client: ApiClient, text: string): Promise<readonly ServedResource[]> {
  const { resources, failed } = await discover(client, AbortSignal.timeout(discoveryTimeoutMs));
  return text.split(',').flatMap((word) => {
    const inCategory = resources.filter(({ categories }) => categories?.includes(word));
    const found = inCategory.length > 0 ? inCategory : resources.filter((resource) => isNamed(resource, word)).slice(0, 1);
    if (found.length > 0) return found;
    const unavailable = failed.size === 0 ? '' : `; discovery failed for ${[...failed.keys()].join(', ')}`;
    throw new ConfigError(`the server doesn't have a resource type "${word}"${unavailable}`);
  });
}

function isNamed({ group, version, plural, singular, shortNames = [] }: ServedResource, word: string): boolean {
  const [name = '', ...suffix] = word.toLowerCase().split('.');
  const inGroup = suffix.length === 0 || [group, `${version}.${group}`].includes(suffix.join('.'));
  return inGroup && [plural, singular, ...shortNames].includes(name);
}

/** The resource of a manifest's object. @throws ConfigError with kubectl's message */
export async function resourceOf(client: ApiClient, { apiVersion, kind }: KubernetesObject): Promise<ServedResource> {
  const [, group = '', version] = /^(?:([a-z0-9][-a-z0-9.]*)\/)?([a-z0-9][-a-z0-9]*)$/.exec(apiVersion) ?? [];
  const served =
    version === undefined ? [] : await discoverVersion(client, group, version, AbortSignal.timeout(discoveryTimeoutMs));
  const resource = served.find((candidate) => candidate.kind === kind);
  if (resource === undefined)
    throw new ConfigError(`no matches for kind "${kind}" in version "${apiVersion}"; ensure CRDs are installed first`);
  return resource;
}

/** As kubectl prints it: `pod`, `deployment.apps`. */
export function displayName({ kind, group }: ServedResource): string {
  return group === '' ? kind.toLowerCase() : `${kind.toLowerCase()}.${group}`;
}
