import { type SafeText, type Subnet, safe } from '@flotilla/base';
import { canaryChain } from '@flotilla/system';
import { probeLink } from '../limits.ts';
import { type IpFamily, nftFamilyKeywords } from '../plan/ip-address.ts';

export const podsTable = 'flotilla-pods';

const ttl = { IPv4: 'ip ttl', IPv6: 'ip6 hoplimit' } as const;

/**
 * Matches connections that another node itself opens to a pod IP, as opposed to those it masquerades, which have the same source address.
 * A node sends its own with TTL 255, which no forwarded packet can have (RFC 5082); this host has subtracted one.
 */
export function nodeOriginMatch(family: IpFamily): SafeText {
  return safe`${ttl[family]} 254`;
}

/** Matches the connections that this host itself opens to a pod IP. */
export function hostOriginMatch(family: IpFamily): SafeText {
  return safe`${ttl[family]} 255`;
}

/**
 * Renders the static part of the pods table. All pod traffic passes the forward hook, where the
 * source's egress policies apply, then the destination's ingress policies. Traffic from the host to
 * its pods, such as probes, is not forwarded and so is always allowed. No policy selects the proxy's own probes.
 * @param podRange the cluster CIDR; without it, traffic leaving the cluster is not masqueraded
 * @param setsTtl whether this node marks its own connections for `nodeOriginMatch`
 */
export function renderPodsTable(family: IpFamily, podRange: Subnet | undefined, setsTtl: boolean): SafeText {
  const { table: ip, address, multicast } = nftFamilyKeywords[family];
  const leaving =
    podRange === undefined
      ? ''
      : safe`chain leaving {
type nat hook postrouting priority 100;
${ip} saddr ${podRange} ${ip} daddr != { ${podRange}, ${multicast} } masquerade fully-random
}
chain from-host {
type filter hook output priority -105;
${setsTtl ? safe`${ip} daddr ${podRange} tcp flags & (syn | ack) == syn ${ttl[family]} set 255` : ''}
}
`;

  return safe`table ${ip} ${podsTable} {
comment "NetworkPolicies, and pods that leave the cluster, by flotilla proxy"
${canaryChain}
set known { type ${address}; comment "pods of this host whose policies are in force"; }
map egress { type ${address} : verdict; }
map ingress { type ${address} : verdict; }
chain held { }
chain egress-unknown { }
chain ingress-unknown { }
chain from-pods {
type filter hook forward priority 10;
ct state established,related accept
jump held
iifname "${probeLink}" accept
${ip} saddr vmap @egress
jump egress-unknown
}
chain to-pods {
type filter hook forward priority 11;
ct state established,related accept
oifname "${probeLink}" accept
${ip} daddr vmap @ingress
jump ingress-unknown
}
${leaving}}`;
}
