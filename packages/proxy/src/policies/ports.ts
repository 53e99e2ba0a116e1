import type { NetworkPolicyPort, Pod } from '@flotilla/api';

/** Ports of a policy's rule. */
export interface PortMatches {
  /**
   * One nft match per protocol: `udp dport { 53, 5000-5010 }`. With nft 1.0.6, current kernels reject a single interval set that has the
   * protocol in its key.
   */
  readonly numbers: readonly string[];
  /** Each pod decides for itself which number these are. */
  readonly names: readonly { readonly protocol: string; readonly name: string }[];
}

const portMax = 65_535;

/** nft refuses ranges that overlap, so they are joined. */
export function portMatches(ports: readonly NetworkPolicyPort[]): PortMatches {
  const ranges: { readonly protocol: string; readonly first: number; last: number }[] = [];
  const numbered = ports.flatMap(({ protocol = 'TCP', port, endPort }) => {
    if (typeof port === 'string') return [];
    return [{ protocol: protocol.toLowerCase(), first: port ?? 0, last: port === undefined ? portMax : (endPort ?? port) }];
  });
  for (const range of numbered.sort((a, b) => compare(a.protocol, b.protocol) || a.first - b.first)) {
    const before = ranges.at(-1);
    if (before?.protocol === range.protocol && range.first <= before.last + 1) before.last = Math.max(before.last, range.last);
    else ranges.push(range);
  }
  return {
    numbers: [...new Set(ranges.map(({ protocol }) => protocol))].map((protocol) => {
      const own = ranges.filter((range) => range.protocol === protocol);
      return `${protocol} dport { ${own.map(({ first, last }) => (first === last ? first : `${first}-${last}`)).join(', ')} }`;
    }),
    names: ports.flatMap(({ protocol = 'TCP', port }) => (typeof port === 'string' ? [{ protocol, name: port }] : [])),
  };
}

/** The numbers that a named port has in a pod's containers and sidecars. */
export function namedPortNumbers(pod: Pod, wanted: PortMatches['names'][number]): readonly number[] {
  const sidecars = (pod.spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...(pod.spec?.containers ?? []), ...sidecars]
    .flatMap(({ ports = [] }) => ports)
    .filter(({ name, protocol = 'TCP' }) => name === wanted.name && protocol === wanted.protocol)
    .map(({ containerPort }) => containerPort);
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
