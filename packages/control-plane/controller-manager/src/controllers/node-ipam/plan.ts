import type { Node } from '@flotilla/api';
import { internalIps } from '@flotilla/api';
import { type Cidr, cidrOf, cidrSize, cidrsOverlap, cidrText, networkOf, parseAddress } from '@flotilla/base';

export interface CidrRequest {
  readonly node: Node;
  readonly cluster: Cidr;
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

/** @returns a pod CIDR in the family of `cluster`, or undefined if that is exhausted */
export function planPodCidr({ node, cluster, maskSize, taken, otherAddresses, released = [] }: CidrRequest): string | undefined {
  const used = taken.map(cidrOf).filter(({ family }) => family === cluster.family);
  const isFree = (candidate: Cidr) => cidrsOverlap(candidate, cluster) && !used.some((one) => cidrsOverlap(one, candidate));
  const around = (text: string) => {
    const address = parseAddress(text);
    return address?.family === cluster.family ? [networkOf({ ...address, prefix: maskSize })] : [];
  };
  const own = internalIps(node).flatMap(around).find(isFree);
  if (own !== undefined) return cidrText(own);

  const avoided = new Set([...otherAddresses.flatMap(around).map(cidrText), ...released]);
  let fallback: string | undefined;
  for (const candidate of freeSubnets(cluster, maskSize, used)) {
    if (!avoided.has(candidate)) return candidate;
    fallback ??= candidate;
  }
  return fallback;
}

/** Yields the free subnets in order, by walking the gaps between the used ranges. */
function* freeSubnets(cluster: Cidr, prefix: number, used: readonly Cidr[]): Generator<string> {
  const { family } = cluster;
  const size = cidrSize({ ...cluster, prefix });
  const end = cluster.value + cidrSize(cluster);
  let value = cluster.value;
  for (const range of used.toSorted((a, b) => Number(a.value - b.value))) {
    for (; value < end && value + size <= range.value; value += size) yield cidrText({ family, value, prefix });
    const after = ((range.value + cidrSize(range) + size - 1n) / size) * size;
    if (after > value) value = after;
  }
  for (; value < end; value += size) yield cidrText({ family, value, prefix });
}

export function podCidrsOf({ spec }: Node): readonly string[] {
  return spec?.podCIDRs ?? (spec?.podCIDR === undefined ? [] : [spec.podCIDR]);
}
