import {
  composeNames,
  isLinkPair,
  linkNames,
  type NetworkLink,
  type NetworkMember,
  type NetworkPolicy,
  networkLinkOf,
  networkMembers,
  type Persisted,
  peerNamesOf,
  unconnectedLinkSpec,
} from '@flotilla/api';

type Policy = Persisted<NetworkPolicy>;

/** Keeps a peer's names within the size limit of annotations, which would otherwise block every update of the link. */
const nameBytesMax = 100_000;

export interface LinkPlan {
  readonly stored: Policy;
  readonly wanted: Policy;
  /** The rules of a second policy, for the services whose networks are all internal. The first would isolate the others too. */
  readonly egress: NetworkPolicy['spec'] | undefined;
}

interface Side {
  readonly policy: Policy;
  readonly link: NetworkLink;
  readonly isConnected: boolean;
  readonly own: readonly NetworkMember[];
  /** Empty unless the link is connected, and both projects have services in the network. */
  readonly peers: readonly NetworkMember[];
}

/** Plans all links of a namespace together, because a name has one meaning in it. */
export function planLinks(namespace: string, policiesIn: (namespace: string) => readonly Policy[]): readonly LinkPlan[] {
  const membersOf = (home: string, application: string, network: string) =>
    (networkMembers(policiesIn(home), network).get(application) ?? []).toSorted((a, b) => a.label.localeCompare(b.label));
  const sides = policiesIn(namespace).flatMap((policy): Side | [] => {
    const link = networkLinkOf(policy);
    if (link === undefined) return [];

    const isConnected = policiesIn(link.peerNamespace).some((other) => isLinkPair(policy, other));
    const own = membersOf(namespace, link.application, link.network);
    const peers = isConnected && own.length > 0 ? membersOf(link.peerNamespace, link.peerApplication, link.network) : [];
    return { policy, link, isConnected, own, peers };
  });

  const owners = ownersOfNames(sides);
  return sides.map((side) => planLink(side, owners));
}

function peerOf({ peerNamespace, peerApplication }: NetworkLink): string {
  return `${peerNamespace}/${peerApplication}`;
}

/** A project keeps a name for as long as it has it, so that no other can take its traffic by adding a service or an alias. */
function ownersOfNames(sides: readonly Side[]): ReadonlyMap<string, string> {
  const rank = ({ link, policy: { metadata } }: Side) =>
    `${link.isChosen ? 0 : 1} ${metadata.creationTimestamp} ${metadata.name}`;
  const offers = sides
    .toSorted((a, b) => rank(a).localeCompare(rank(b)))
    .flatMap(({ policy, link, peers }) => {
      const served = peerNamesOf(policy)?.served;
      return peers.flatMap(({ names }) => names).map((name) => ({ name, peer: peerOf(link), isHeld: served?.has(name) }));
    });

  const owners = new Map<string, string>();
  for (const { name, peer } of [...offers.filter(({ isHeld }) => isHeld), ...offers]) owners.getOrInsert(name, peer);
  return owners;
}

function planLink({ policy, link, isConnected, own, peers }: Side, owners: ReadonlyMap<string, string>): LinkPlan {
  const { [linkNames.peerNamesAnnotation]: _, ...others } = policy.metadata.annotations ?? {};
  const annotations = {
    ...others,
    ...(isConnected && { [linkNames.peerNamesAnnotation]: namesText(peers, (name) => owners.get(name) === peerOf(link)) }),
  };
  const withSpec = (spec: NetworkPolicy['spec']) => ({ ...policy, metadata: { ...policy.metadata, annotations }, spec });
  if (peers.length === 0) return { stored: policy, wanted: withSpec(unconnectedLinkSpec), egress: undefined };

  const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': link.peerNamespace } };
  const theirs = [{ namespaceSelector, podSelector: selectorOf(peers) }];
  const internal = own.filter(({ isInternal }) => isInternal);
  return {
    stored: policy,
    wanted: withSpec({ podSelector: selectorOf(own), policyTypes: ['Ingress'], ingress: [{ from: theirs }] }),
    egress:
      internal.length === 0
        ? undefined
        : { podSelector: selectorOf(internal), policyTypes: ['Egress'], egress: [{ to: theirs }] },
  };
}

function selectorOf(members: readonly NetworkMember[]) {
  const values = members.map(({ label }) => label);
  return { matchExpressions: [{ key: composeNames.serviceLabel, operator: 'In' as const, values }] };
}

function namesText(peers: readonly NetworkMember[], isServed: (name: string) => boolean): string {
  const served = new Map<string, string[]>();
  const hidden = new Set<string>();
  let bytes = 0;
  for (const { label, name } of peers.flatMap(({ label, names }) => names.map((name) => ({ label, name })))) {
    bytes += JSON.stringify([name, label]).length;
    if (bytes > nameBytesMax) break;
    if (isServed(name)) served.getOrInsert(name, []).push(label);
    else hidden.add(name);
  }
  return JSON.stringify({ served: Object.fromEntries(served), hidden: [...hidden] });
}
