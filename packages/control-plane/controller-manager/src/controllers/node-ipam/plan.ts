import type { Node } from '@flotilla/api';
import { type Ipv4Range, ipv4Number, ipv4Range, ipv4RangeAround, isIpv4, overlap } from '@flotilla/base';

export interface CidrRequest {
  readonly node: Node;
  readonly cluster: Ipv4Range;
  readonly maskSize: number;
  /** The Service CIDRs, the pod CIDRs of all nodes, and allocations that the cache does not show yet. */
  readonly taken: readonly string[];
  /**
   * The other nodes' addresses. If nodes are inside the cluster CIDR, each should get the subnet
   * that contains its own address.
   */
  readonly otherAddresses: readonly string[];
  /** The CIDRs of deleted nodes, whose pods may still run. They are used last. */
  readonly released?: readonly string[];
}

/** @returns the pod CIDR for a node that has none, or undefined if the cluster CIDR is exhausted */
export function planPodCidr({ node, cluster, maskSize, taken, otherAddresses, released = [] }: CidrRequest): string | undefined {
  const used = taken.filter((text) => !text.includes(':')).map(ipv4Range);
  const isFree = (candidate: Ipv4Range) => overlap(candidate, cluster) && !used.some((one) => overlap(one, candidate));
  const around = (address: string) => ipv4RangeAround(ipv4Number(address), maskSize);
  const own = addressesOf(node).map(around).find(isFree);
  if (own !== undefined) return own.text;

  const avoided = new Set([...otherAddresses.map(around).map(({ text }) => text), ...released]);
  let fallback: Ipv4Range | undefined;
  for (const candidate of freeSubnets(cluster, maskSize, used)) {
    if (!avoided.has(candidate.text)) return candidate.text;
    fallback ??= candidate;
  }
  return fallback?.text;
}

/** Yields the free subnets in order, by walking the gaps between the used ranges. */
function* freeSubnets(cluster: Ipv4Range, maskSize: number, used: readonly Ipv4Range[]): Generator<Ipv4Range> {
  const size = 2 ** (32 - maskSize);
  const end = cluster.first + cluster.size;
  let next = cluster.first;
  for (const range of used.toSorted((a, b) => a.first - b.first)) {
    for (; next < end && next + size <= range.first; next += size) yield ipv4RangeAround(next, maskSize);
    next = Math.max(next, Math.ceil((range.first + range.size) / size) * size);
  }
  for (; next < end; next += size) yield ipv4RangeAround(next, maskSize);
}

/** The node's IPv4 InternalIP addresses. */
export function addressesOf({ status }: Node): readonly string[] {
  return (status?.addresses ?? [])
    .filter(({ type, address }) => type === 'InternalIP' && isIpv4(address))
    .map(({ address }) => address);
}

export function podCidrsOf({ spec }: Node): readonly string[] {
  return spec?.podCIDRs ?? (spec?.podCIDR === undefined ? [] : [spec.podCIDR]);
}
