import type { ResourceNames } from '@flotilla/api';
import { type ApiClient, discoverAggregated, type ServedResource } from '@flotilla/client';
import { ConfigError } from '@flotilla/process';

const discoveryTimeoutMs = 30_000;

/**
 * @returns a function that finds resources by what users type: `pods`, `pod`, `po`, `deployments.apps`, or a category such as `all`.
 *   It throws a ConfigError with kubectl's message.
 */
export async function resourceFinder(client: ApiClient): Promise<(word: string) => readonly ServedResource[]> {
  const { resources, failed } = await discoverAggregated(client, AbortSignal.timeout(discoveryTimeoutMs));
  return (word) => {
    const inCategory = resources.filter(({ categories }) => categories?.includes(word));
    const found = inCategory.length > 0 ? inCategory : resources.filter((resource) => isNamed(resource, word)).slice(0, 1);
    if (found.length > 0) return found;
    const unavailable = failed.size === 0 ? '' : `; discovery failed for ${[...failed.keys()].join(', ')}`;
    throw new ConfigError(`the server doesn't have a resource type "${word}"${unavailable}`);
  };
}

type Names = Pick<ServedResource, 'group' | 'version' | 'kind' | 'plural' | 'singular' | 'shortNames'>;

export function isNamed({ group, version, kind, plural, singular, shortNames = [] }: Names, word: string): boolean {
  const [name = '', ...suffix] = word.toLowerCase().split('.');
  const inGroup = suffix.length === 0 || [group, `${version}.${group}`].includes(suffix.join('.'));
  return inGroup && [plural, singular, kind.toLowerCase(), ...shortNames].includes(name);
}

/** As kubectl prints it: `pod`, `deployment.apps`. */
export function displayName({ kind, group }: ResourceNames): string {
  return group === '' ? kind.toLowerCase() : `${kind.toLowerCase()}.${group}`;
}
