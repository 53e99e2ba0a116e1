import {
  type LabelSelector,
  labelSelectorRequirements,
  matchesRequirements,
  type Pod,
  type PodAffinityTerm,
  type Requirement,
  type WeightedPodAffinityTerm,
} from '@flotilla/api';

/** A parsed pod affinity or anti-affinity term. */
export interface AffinityTerm {
  readonly topologyKey: string;
  readonly namespaces: ReadonlySet<string>;
  /** Selects namespaces by label. An empty list selects all of them, and undefined selects none. */
  readonly namespaceSelector: readonly Requirement[] | undefined;
  /** The term's pod label selector. If undefined, the term matches no pod. */
  readonly selector: readonly Requirement[] | undefined;
}

export interface WeightedTerm {
  readonly term: AffinityTerm;
  readonly weight: number;
}

/** Labels of a namespace; undefined when it is not known. */
export type NamespaceLabels = (name: string) => Readonly<Record<string, string>> | undefined;

export function readTerms(terms: readonly PodAffinityTerm[] | undefined, owner: Pod): readonly AffinityTerm[] {
  return (terms ?? []).map((term) => readTerm(term, owner));
}

export function readWeightedTerms(terms: readonly WeightedPodAffinityTerm[] | undefined, owner: Pod): readonly WeightedTerm[] {
  return (terms ?? []).map(({ podAffinityTerm, weight }) => ({ term: readTerm(podAffinityTerm, owner), weight }));
}

export function termMatches(term: AffinityTerm, pod: Pod, namespaceLabels: NamespaceLabels): boolean {
  if (term.selector === undefined) return false;
  const namespace = pod.metadata.namespace ?? '';
  const inNamespace =
    term.namespaces.has(namespace) ||
    (term.namespaceSelector !== undefined && matchesRequirements(term.namespaceSelector, namespaceLabels(namespace) ?? {}));
  return inNamespace && matchesRequirements(term.selector, pod.metadata.labels ?? {});
}

function readTerm(term: PodAffinityTerm, owner: Pod): AffinityTerm {
  const { namespaces = [], namespaceSelector, topologyKey } = term;
  const ownNamespace = namespaces.length === 0 && namespaceSelector === undefined;
  return {
    topologyKey,
    namespaces: new Set(ownNamespace ? [owner.metadata.namespace ?? ''] : namespaces),
    namespaceSelector: namespaceSelector === undefined ? undefined : labelSelectorRequirements(namespaceSelector),
    // `matchLabelKeys` and `mismatchLabelKeys` are ignored here, because the API server merged them into the
    // selector when the pod was created.
    selector: term.labelSelector === undefined ? undefined : labelSelectorRequirements(term.labelSelector),
  };
}

/** Adds a topology spread constraint's `matchLabelKeys` to its selector, with the label values of the pod `owner`. */
export function selectorWithKeys(
  selector: LabelSelector | undefined,
  keys: readonly string[] | undefined,
  owner: Pod,
): readonly Requirement[] | undefined {
  if (selector === undefined) return undefined;
  const narrowed = (keys ?? []).flatMap((key): Requirement[] => {
    const value = owner.metadata.labels?.[key];
    return value === undefined ? [] : [{ key, operator: 'in', values: [value] }];
  });
  return [...labelSelectorRequirements(selector), ...narrowed];
}
