import { createHash } from 'node:crypto';
import {
  type IPBlock,
  labelSelectorText,
  type NetworkPolicy,
  type NetworkPolicyEgressRule,
  type NetworkPolicyIngressRule,
  type NetworkPolicyPeer,
  type NetworkPolicyPort,
} from '@flotilla/api';
import { joinSafe, type SafeText, type Subnet, safe, safeName, safeQuoted, subnetOf } from '@flotilla/base';
import type { Contents } from '../kernel-table/contents.js';
import { policyRulesMax } from '../limits.js';
import { familyOf, familyWords, type IpFamily, widestRanges } from '../plan/ip-address.js';
import { protocolWords } from '../plan/rule.js';
import type { NetworkPod, PodGroups } from './pod-groups.js';
import { openedByNode } from './pods-table.js';
import { namedPortNumbers, type PortMatches, portMatches } from './ports.js';
import { allowedListeners, type SystemPeer } from './system-peers.js';

export type Direction = 'ingress' | 'egress';

/**
 * Longer chain names are truncated and get a hash suffix. nft limits names to 255 characters, which a
 * namespace plus a policy name can exceed.
 */
const nameLengthMax = 200;
const commentLengthMax = 100;

/** The chain that accepts what a policy allows and returns otherwise. */
export function policyChainName({ metadata: { namespace, name } }: NetworkPolicy, direction: Direction): SafeText {
  const full = `${direction}/${namespace}/${name}`;
  return safeName(full.length <= nameLengthMax ? full : `${full.slice(0, nameLengthMax)}-${shortHash(full)}`);
}

/**
 * Whether a policy's `policyTypes`, after defaulting, include this direction.
 * @see https://kubernetes.io/docs/concepts/services-networking/network-policies/
 */
export function decides({ spec }: NetworkPolicy, direction: Direction): boolean {
  const types = spec.policyTypes ?? ['Ingress', ...((spec.egress ?? []).length > 0 ? ['Egress'] : [])];
  return types.includes(direction === 'ingress' ? 'Ingress' : 'Egress');
}

/**
 * Renders the rules of a policy's chain, in the IP family of `groups`.
 * @param selected the local pods that the policy selects
 * @param addSet called for each set of peer pods that the rules reference
 * @throws Error if the policy has an invalid value, or needs too many rules
 */
export function policyRules(
  policy: NetworkPolicy,
  direction: Direction,
  selected: readonly NetworkPod[],
  groups: PodGroups,
  addSet: (name: string, contents: () => Contents) => void,
): readonly SafeText[] {
  const { table: ip, address } = familyWords[groups.family];
  const far = safe`${ip} ${direction === 'ingress' ? 'saddr' : 'daddr'}`;
  const podsMatch = (peer: NetworkPolicyPeer): SafeText => {
    const within = peer.namespaceSelector ?? policy.metadata.namespace ?? '';
    const name = peerSetName(within, peer);
    addSet(name.set, () => peerSet(name, address, groups.select(within, peer.podSelector)));
    return safe`${far} @${name.set}`;
  };
  const rules = direction === 'ingress' ? policy.spec.ingress : policy.spec.egress;
  let count = 0;
  return (rules ?? []).flatMap((rule) => {
    const peers = peersOf(rule);
    const blocks = blockMatches(
      far,
      peers.flatMap(({ ipBlock }) => ipBlock ?? []),
      groups.family,
    );
    const selectors = peers.filter(({ ipBlock }) => ipBlock === undefined);
    const called = () => (direction === 'ingress' ? selected : groups.all);
    const ports = portTexts(rule.ports ?? [], ip, called);
    count += Math.max(1, selectors.length + blocks.length) * Math.max(1, ports.length);
    if (count > policyRulesMax) throw new RangeError(`its peers and ports need more than ${policyRulesMax} rules; split it`);
    const places = peers.length === 0 ? [safe``] : [...selectors.map(podsMatch), ...blocks];
    const system = groups.selectSystem(peers, policy.metadata.namespace);
    if (direction === 'ingress') places.push(...fromSystem(system, groups.family));
    const accepts = places.flatMap((place) =>
      ports.map((port) =>
        joinSafe(
          [place, port, safe`accept`].filter((part) => part !== ''),
          ' ',
        ),
      ),
    );
    return direction === 'ingress' ? accepts : [...accepts, ...toSystem(system, rule.ports ?? [], groups.family)];
  });
}

export function peersOf(rule: NetworkPolicyIngressRule & NetworkPolicyEgressRule): readonly NetworkPolicyPeer[] {
  return rule.from ?? rule.to ?? [];
}

function fromSystem(peers: readonly SystemPeer[], family: IpFamily): readonly SafeText[] {
  const ips = new Set(peers.flatMap(({ sources }) => sources).filter((ip) => familyOf(ip) === family));
  return ips.size === 0 ? [] : [safe`${familyWords[family].table} saddr { ${joinSafe(ips, ', ')} } ${openedByNode(family)}`];
}

function toSystem(peers: readonly SystemPeer[], ports: readonly NetworkPolicyPort[], family: IpFamily): readonly SafeText[] {
  const listeners = allowedListeners(peers, ports).filter(({ ip }) => familyOf(ip) === family);
  const keys = new Set(listeners.map(({ ip, protocol, port }) => safe`${ip} . ${protocolWords[protocol]} . ${port}`));
  return keys.size === 0
    ? []
    : [safe`${familyWords[family].table} daddr . meta l4proto . th dport { ${joinSafe(keys, ', ')} } accept`];
}

/**
 * Renders ipBlock peers. Those without `except` share one match; those of the other family are
 * skipped.
 * @throws RangeError if a CIDR is invalid
 */
function blockMatches(far: SafeText, blocks: readonly IPBlock[], family: IpFamily): readonly SafeText[] {
  const plain: Subnet[] = [];
  const matches: SafeText[] = [];
  for (const { cidr, except = [] } of blocks) {
    const range = subnetOf(cidr);
    const exceptions = widestRanges(except.map(subnetOf), family);
    if (familyOf(range) !== family) continue;
    if (exceptions.length === 0) plain.push(range);
    else matches.push(safe`${far} ${range} ${far} != { ${joinSafe(exceptions, ', ')} }`);
  }
  return plain.length === 0 ? matches : [safe`${far} { ${joinSafe(widestRanges(plain, family), ', ')} }`, ...matches];
}

/** @param called the possible destination pods, against which named ports are resolved */
function portTexts(
  ports: readonly NetworkPolicyPort[],
  ip: 'ip' | 'ip6',
  called: () => readonly NetworkPod[],
): readonly SafeText[] {
  if (ports.length === 0) return [safe``];
  const { numbers, names } = portMatches(ports);
  const named = names.length === 0 ? [] : called().flatMap((pod) => names.flatMap((name) => namedPorts(pod, name)));
  return [
    ...numbers,
    ...(named.length === 0 ? [] : [safe`${ip} daddr . meta l4proto . th dport { ${joinSafe(new Set(named), ', ')} }`]),
  ];
}

function namedPorts({ pod, ip }: NetworkPod, wanted: PortMatches['names'][number]): readonly SafeText[] {
  if (ip === undefined) return [];
  return namedPortNumbers(pod, wanted).map((port) => safe`${ip} . ${protocolWords[wanted.protocol]} . ${port}`);
}

interface PeerSetName {
  readonly set: SafeText;
  /** The selectors in readable form, shown by `nft list`. */
  readonly comment: string;
}

/** Derives the name from the selectors, so that policies with the same peer share a set. */
function peerSetName(within: string | NonNullable<NetworkPolicyPeer['namespaceSelector']>, peer: NetworkPolicyPeer): PeerSetName {
  const namespaces = typeof within === 'string' ? within : `namespaces ${labelSelectorText(within) || 'all'}`;
  const text = `${namespaces}: pods ${labelSelectorText(peer.podSelector ?? {}) || 'all'}`;
  return { set: safeName(`pods/${shortHash(text)}`), comment: text.slice(0, commentLengthMax) };
}

function peerSet({ set, comment }: PeerSetName, address: 'ipv4_addr' | 'ipv6_addr', pods: readonly NetworkPod[]): Contents {
  const ips = new Set(pods.flatMap(({ ip }) => ip ?? []));
  return {
    elements: [...ips].sort().map((ip) => ({ set, key: ip })),
    chains: [],
    sets: [{ name: set, declaration: safe`type ${address}; comment ${safeQuoted(comment)};` }],
  };
}

function shortHash(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}
