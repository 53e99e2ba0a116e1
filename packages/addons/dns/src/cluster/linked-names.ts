import { type NetworkPolicy, networkLinkOf, peerNamesOf } from '@flotilla/api';

interface LinkedNames {
  /** The namespace of the Services. */
  readonly namespace: string;
  readonly served: ReadonlyMap<string, readonly string[]>;
}

/** The names that a namespace has from the Compose projects with which it shares a network. */
export class LinkIndex {
  /** By the namespace and the name of the link's policy. */
  readonly #links = new Map<string, Map<string, LinkedNames>>();

  set(policy: NetworkPolicy): void {
    const [link, names] = [networkLinkOf(policy), peerNamesOf(policy)];
    const { namespace = '', name = '' } = policy.metadata;
    if (link === undefined || names === undefined) this.delete(policy);
    else this.#links.getOrInsert(namespace, new Map()).set(name, { namespace: link.peerNamespace, served: names.served });
  }

  delete({ metadata: { namespace = '', name = '' } }: NetworkPolicy): void {
    const links = this.#links.get(namespace);
    links?.delete(name);
    if (links?.size === 0) this.#links.delete(namespace);
  }

  /** @param labels of the name, in lower case */
  servicesOf(namespace: string, labels: readonly string[]): readonly { readonly namespace: string; readonly name: string }[] {
    const links = this.#links.get(namespace);
    // A label in a query may contain a dot.
    if (links === undefined || labels.some((label) => label.includes('.'))) return [];
    return [...links.values()].flatMap((link) =>
      (link.served.get(labels.join('.')) ?? []).map((name) => ({ namespace: link.namespace, name })),
    );
  }
}
