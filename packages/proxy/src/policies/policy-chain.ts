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
import type { Contents } from '../kernel-table/contents.js';
import { familyWords, type IpFamily, ipFamily, widestRanges } from '../plan/ip-address.js';
import type { NetworkPod, PodGroups } from './pod-groups.js';
import { openedByNode } from './pods-table.js';
import { namedPortNumbers, portMatches } from './ports.js';
import { allowedListeners, type SystemPeer } from './system-peers.js';

export type Direction = 'ingress' | 'egress';

/** Names in nft have 255 characters at most, those of a namespace and a policy together more. */
const nameLengthMax = 200;
const commentLengthMax = 100;

/** The chain that accepts what a policy allows and returns otherwise. */
export function policyChainName({ metadata: { namespace, name } }: NetworkPolicy, direction: Direction): string {
  const full = `${direction}/${namespace}/${name}`;
  return full.length <= nameLengthMax ? full : `${full.slice(0, nameLengthMax)}-${shortHash(full)}`;
}

/** Whether a policy decides about this direction. @see https://kubernetes.io/docs/concepts/services-networking/network-policies/ */
export function decides({ spec }: NetworkPolicy, direction: Direction): boolean {
  const types = spec.policyTypes ?? ['Ingress', ...((spec.egress ?? []).length > 0 ? ['Egress'] : [])];
  return types.includes(direction === 'ingress' ? 'Ingress' : 'Egress');
}

/**
 * The rules of a policy's chain, for the family of the groups' addresses.
 * @param selected pods of this host that the policy is for
 * @param addSet tells which sets of pods the rules name
 */
export function policyRules(
  policy: NetworkPolicy,
  direction: Direction,
  selected: readonly NetworkPod[],
  groups: PodGroups,
  addSet: (name: string, contents: () => Contents) => void,
): readonly string[] {
  const { table: ip, address } = familyWords[groups.family];
  const far = `${ip} ${direction === 'ingress' ? 'saddr' : 'daddr'}`;
  const peerMatch = (peer: NetworkPolicyPeer): string[] => {
    if (peer.ipBlock !== undefined) return blockMatch(far, peer.ipBlock, groups.family);
    const within = peer.namespaceSelector ?? policy.metadata.namespace ?? '';
    const name = peerSetName(within, peer);
    addSet(name.set, () => peerSet(name, address, groups.select(within, peer.podSelector)));
    return [`${far} @${name.set}`];
  };
  const rules = direction === 'ingress' ? policy.spec.ingress : policy.spec.egress;
  return (rules ?? []).flatMap((rule) => {
    const peers = peersOf(rule);
    const places = peers.length === 0 ? [''] : peers.flatMap(peerMatch);
    const system = groups.selectSystem(peers, policy.metadata.namespace);
    if (direction === 'ingress') places.push(...fromSystem(system, groups.family));
    const called = () => (direction === 'ingress' ? selected : groups.all);
    const ports = portTexts(rule.ports ?? [], ip, called);
    const accepts = places.flatMap((place) =>
      ports.map((port) => [place, port, 'accept'].filter((part) => part !== '').join(' ')),
    );
    return direction === 'ingress' ? accepts : [...accepts, ...toSystem(system, rule.ports ?? [], groups.family)];
  });
}

export function peersOf(rule: NetworkPolicyIngressRule & NetworkPolicyEgressRule): readonly NetworkPolicyPeer[] {
  return rule.from ?? rule.to ?? [];
}

function fromSystem(peers: readonly SystemPeer[], family: IpFamily): readonly string[] {
  const ips = new Set(peers.flatMap(({ sources }) => sources).filter((ip) => ipFamily(ip) === family));
  return ips.size === 0 ? [] : [`${familyWords[family].table} saddr { ${[...ips].join(', ')} } ${openedByNode(family)}`];
}

function toSystem(peers: readonly SystemPeer[], ports: readonly NetworkPolicyPort[], family: IpFamily): readonly string[] {
  const listeners = allowedListeners(peers, ports).filter(({ ip }) => ipFamily(ip) === family);
  const keys = new Set(listeners.map(({ ip, protocol, port }) => `${ip} . ${protocol.toLowerCase()} . ${port}`));
  return keys.size === 0
    ? []
    : [`${familyWords[family].table} daddr . meta l4proto . th dport { ${[...keys].join(', ')} } accept`];
}

/** @returns nothing for a block of the other family */
function blockMatch(far: string, { cidr, except = [] }: IPBlock, family: IpFamily): string[] {
  const exceptions = widestRanges(except, family);
  const others = exceptions.length === 0 ? '' : ` ${far} != { ${exceptions.join(', ')} }`;
  return widestRanges([cidr], family).map((range) => `${far} ${range}${others}`);
}

/** @param called the pods that may be called: each has its own numbers for the names of ports */
function portTexts(ports: readonly NetworkPolicyPort[], ip: string, called: () => readonly NetworkPod[]): readonly string[] {
  if (ports.length === 0) return [''];
  const { numbers, names } = portMatches(ports);
  const named = names.length === 0 ? [] : called().flatMap((pod) => names.flatMap((name) => namedPorts(pod, name)));
  return [
    ...numbers,
    ...(named.length === 0 ? [] : [`${ip} daddr . meta l4proto . th dport { ${[...new Set(named)].join(', ')} }`]),
  ];
}

function namedPorts({ pod, ip }: NetworkPod, wanted: { readonly protocol: string; readonly name: string }): readonly string[] {
  if (ip === undefined) return [];
  return namedPortNumbers(pod, wanted).map((port) => `${ip} . ${wanted.protocol.toLowerCase()} . ${port}`);
}

interface PeerSetName {
  readonly set: string;
  /** For people who read the rules. */
  readonly comment: string;
}

/** The same for all policies that name the same pods. */
function peerSetName(within: string | NonNullable<NetworkPolicyPeer['namespaceSelector']>, peer: NetworkPolicyPeer): PeerSetName {
  const namespaces = typeof within === 'string' ? within : `namespaces ${labelSelectorText(within) || 'all'}`;
  const text = `${namespaces}: pods ${labelSelectorText(peer.podSelector ?? {}) || 'all'}`;
  return { set: `pods/${shortHash(text)}`, comment: text.slice(0, commentLengthMax) };
}

function peerSet({ set, comment }: PeerSetName, address: string, pods: readonly NetworkPod[]): Contents {
  const ips = new Set(pods.flatMap(({ ip }) => ip ?? []));
  return {
    elements: [...ips].sort().map((ip) => ({ set, key: ip })),
    chains: [],
    sets: [{ name: set, declaration: `type ${address}; comment "${comment}";` }],
  };
}

function shortHash(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}
