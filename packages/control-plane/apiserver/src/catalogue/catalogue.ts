import type { Definition, GroupResource, GroupVersion } from '@flotilla/api';
import { networkPodsDefinition } from './network-pods.js';

/**
 * The kinds currently served: built-in ones and those added by CustomResourceDefinitions. Routing,
 * discovery, caches and admission query it per request and must not keep their own list.
 */
export interface Catalogue {
  /**
   * The definitions of all served resources, in discovery order. Every change creates a new array, so its
   * identity can be a cache key.
   */
  readonly definitions: readonly Definition[];
  /** Looks up a definition by its URL segments. */
  find(group: string, version: string, plural: string): Definition | undefined;
  /** Looks up a definition by group and resource. Prefers the storage version if several versions are served. */
  ofResource(resource: GroupResource): Definition | undefined;
  /** Looks up a definition by an object's apiVersion and kind. */
  ofKind(kind: GroupVersion & { readonly kind: string }): Definition | undefined;
  /**
   * Subscribes to changes.
   * @param listener receives the definitions that were removed or replaced
   * @returns a function that unsubscribes
   */
  onChange(listener: (gone: readonly Definition[]) => void): () => void;
}

/** Internal resources for Flotilla's own daemons. They are served at their URLs, but omitted from discovery and OpenAPI. */
const unlisted: readonly Definition[] = [networkPodsDefinition];

/** A catalogue whose definitions can change at runtime. */
export class LiveCatalogue implements Catalogue {
  readonly #builtIn: readonly Definition[];
  readonly #added = new Map<string, readonly Definition[]>();
  readonly #listeners = new Set<(gone: readonly Definition[]) => void>();
  #index: Index;

  constructor(builtIn: readonly Definition[]) {
    this.#builtIn = builtIn;
    this.#index = new Index(builtIn);
  }

  get definitions(): readonly Definition[] {
    return this.#index.definitions;
  }

  find(group: string, version: string, plural: string): Definition | undefined {
    return this.#index.byPath
      .get(group)
      ?.get(plural)
      ?.find((definition) => definition.version === version);
  }

  ofResource({ group, resource }: GroupResource): Definition | undefined {
    return this.#index.byResource.get(group)?.get(resource)?.[0];
  }

  ofKind({ group, version, kind }: GroupVersion & { readonly kind: string }): Definition | undefined {
    return this.#index.byKind.get(`${group}/${version}/${kind}`);
  }

  onChange(listener: (gone: readonly Definition[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Replaces the definitions of `owner`, such as a CRD name. An empty list removes them.
   * @param definitions the versions of one resource, storage version first
   */
  set(owner: string, definitions: readonly Definition[]): void {
    const gone = this.#added.get(owner) ?? [];
    if (gone.length === 0 && definitions.length === 0) return;
    if (definitions.length === 0) this.#added.delete(owner);
    else this.#added.set(owner, definitions);
    this.#index = new Index([...this.#builtIn, ...[...this.#added.values()].flat()]);
    for (const listener of this.#listeners) listener(gone);
  }
}

/** Definitions by group and plural. A write needs dozens of lookups, and a joined key would be hashed for each. */
type Versions = Map<string, Map<string, readonly Definition[]>>;

/**
 * Lookup tables for resource definitions. If two have the same name, the first wins, so a CRD cannot shadow a
 * built-in kind.
 */
class Index {
  readonly definitions: readonly Definition[];
  readonly byPath: Versions = new Map();
  readonly byResource: Versions = new Map();
  readonly byKind = new Map<string, Definition>();

  constructor(definitions: readonly Definition[]) {
    this.definitions = definitions;
    for (const definition of unlisted) addVersion(this.byPath, definition);
    for (const definition of definitions) {
      const { group, version, kind } = definition;
      addVersion(this.byPath, definition);
      addVersion(this.byResource, definition);
      const key = `${group}/${version}/${kind}`;
      if (!this.byKind.has(key)) this.byKind.set(key, definition);
    }
  }
}

function addVersion(index: Versions, definition: Definition): void {
  const { group, plural } = definition;
  const resources = index.get(group) ?? new Map<string, readonly Definition[]>();
  index.set(group, resources.set(plural, [...(resources.get(plural) ?? []), definition]));
}
