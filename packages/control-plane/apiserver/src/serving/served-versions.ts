import type { Definition, GroupVersion } from '@flotilla/api';
import type { Aggregation } from '../aggregation/aggregation.js';
import { inOrder, localPriority, type Priority } from '../aggregation/priorities.js';
import type { Catalogue } from '../catalogue/catalogue.js';
import type { Discoverable } from '../catalogue/discoverable.js';

/** The discovery information of one group version. */
export interface ServedVersion extends GroupVersion {
  readonly resources: readonly Discoverable[];
  /** True while the extension API server is unavailable; `resources` is then the last known list. */
  readonly stale: boolean;
}

/**
 * Returns a getter for all local and aggregated group versions in priority order. The array is
 * replaced after each change.
 */
export function servedVersions(
  catalogue: Catalogue,
  asked: readonly Discoverable[],
  aggregation: Pick<Aggregation, 'versions'>,
): () => readonly ServedVersion[] {
  let definitions: readonly Definition[] | undefined;
  let extensions: Aggregation['versions'] | undefined;
  let served: readonly ServedVersion[] = [];
  return () => {
    if (definitions === catalogue.definitions && extensions === aggregation.versions) return served;
    definitions = catalogue.definitions;
    extensions = aggregation.versions;
    const local = localVersions([...withStored(definitions), ...asked]);
    const taken = new Set(extensions.map(({ group, version }) => `${group}/${version}`));
    const remote = extensions.map(({ group, version, priority, available, documents }) => ({
      group,
      version,
      priority,
      resources: documents?.resources ?? [],
      stale: !available || documents === undefined,
    }));
    served = inOrder([...local.filter(({ group, version }) => !taken.has(`${group}/${version}`)), ...remote]);
    return served;
  };
}

/** The verbs that discovery omits while a CRD is being deleted. */
const writeVerbs: ReadonlySet<string> = new Set(['create', 'update', 'patch']);

function withStored(definitions: readonly Definition[]): readonly Discoverable[] {
  // A resource without the `watch` verb is virtual, so it has no storage version.
  const isStored = ({ conversion, verbs }: Definition) => conversion === undefined && verbs.includes('watch');
  const stored = new Map(definitions.filter(isStored).map((definition) => [definition.storagePath, definition]));
  return definitions.map((definition) => {
    const { storageVersion: version, storagePath } = definition;
    const verbs = definition.terminating === true ? definition.verbs.filter((verb) => !writeVerbs.has(verb)) : definition.verbs;
    return {
      ...definition,
      verbs,
      isCustom: definition.schema !== undefined,
      stored: version === undefined ? stored.get(storagePath) : { ...definition, version },
    };
  });
}

type Prioritized = ServedVersion & { readonly priority: Priority };

function localVersions(resources: readonly Discoverable[]): readonly Prioritized[] {
  const versions = new Map<string, Discoverable[]>();
  for (const resource of resources) {
    const key = `${resource.group}/${resource.version}`;
    const known = versions.get(key);
    if (known === undefined) versions.set(key, [resource]);
    else known.push(resource);
  }
  return [...versions.values()].flatMap((own) => {
    const [first] = own;
    if (first === undefined) return [];
    const { group, version } = first;
    // Sort custom resources by name. API servers learn of CRDs in different orders, but must serve the same
    // discovery document and ETag.
    if (own.every(({ isCustom }) => isCustom)) own.sort((a, b) => (a.plural < b.plural ? -1 : 1));
    return [{ group, version, priority: localPriority(first), resources: own, stale: false }];
  });
}
