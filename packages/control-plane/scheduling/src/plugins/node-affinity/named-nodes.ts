import type { Pod } from '@flotilla/api';

/** The nodes that a pod names by `metadata.name in (…)`; undefined when it does not restrict itself to names. */
export function namedNodes(pod: Pod): ReadonlySet<string> | undefined {
  const terms = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const names = new Set<string>();
  for (const { matchFields } of terms) {
    const named = matchFields?.filter(({ key, operator }) => key === 'metadata.name' && operator === 'In') ?? [];
    const [first, ...others] = named.map(({ values }) => new Set(values ?? []));
    if (first === undefined) return undefined; // Terms are ORed, and this one matches any node name.
    for (const name of first) if (others.every((set) => set.has(name))) names.add(name);
  }
  return terms.length === 0 ? undefined : names;
}
