/**
 * How Compose projects share a network. A link between two projects is a pair of NetworkPolicies, one in the namespace of each,
 * so only a user who may write policies in both can create it. The controller manager keeps the rules of such a pair current.
 */

import { isRecord, readJson } from '../json.ts';
import type { KubernetesObject } from '../objects.ts';
import { composeNames, isComposeHostName } from './compose.ts';

export const linkNames = {
  /** On a service's NetworkPolicy: its names in each of its networks, as JSON with the keys `APPLICATION/NETWORK`. */
  membershipAnnotation: 'flotilla.local/network-names',
  /** A label with the value `true` on each NetworkPolicy of a link. */
  label: 'flotilla.local/network-link',
  /** On such a policy: `NetworkLink` as JSON. */
  linkAnnotation: 'flotilla.local/link',
  /** The controller manager adds this while the other policy exists: `PeerNames` as JSON. */
  peerNamesAnnotation: 'flotilla.local/peer-names',
} as const;

/** One project's consent to share a network with another. */
export interface NetworkLink {
  /** The network's name in Docker. */
  readonly network: string;
  readonly application: string;
  readonly peerNamespace: string;
  readonly peerApplication: string;
  /** The same random text in both policies, so that a later namespace of the same name does not inherit the consent. */
  readonly token: string;
  /** Whether this project has named the peer in `--join`. */
  readonly isChosen: boolean;
}

export interface PeerNames {
  /** The peer's Services by each name that cluster DNS resolves to them. */
  readonly served: ReadonlyMap<string, readonly string[]>;
  /** The peer's names that lead to another project, which had them first. */
  readonly hidden: readonly string[];
}

export interface NetworkMember {
  /** The name of its Service, and its pods' `serviceLabel`. */
  readonly label: string;
  readonly names: readonly string[];
  /** Whether its policy restricts the connections that it opens. */
  readonly isInternal: boolean;
}

type Policy = Pick<KubernetesObject, 'metadata'> & { readonly spec?: unknown };

/** The rules of a link that is not connected. They select no service. */
export const unconnectedLinkSpec = {
  podSelector: { matchLabels: { [composeNames.serviceLabel]: '' } },
  policyTypes: ['Ingress'],
} as const;

/** A namespace's users can write anything into an annotation. */
function recordIn({ metadata }: Policy, key: string): Readonly<Record<string, unknown>> | undefined {
  const { value } = readJson(metadata.annotations?.[key] ?? '');
  return isRecord(value) ? value : undefined;
}

function hostNamesIn(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((one) => typeof one === 'string' && isComposeHostName(one)) : [];
}

/** @returns undefined for any other policy */
export function networkLinkOf(policy: Policy): NetworkLink | undefined {
  const link = recordIn(policy, linkNames.linkAnnotation) ?? {};
  const { network, application, peerNamespace, peerApplication, token, isChosen } = link;
  if (typeof network !== 'string' || typeof application !== 'string' || typeof token !== 'string') return undefined;
  if (typeof peerNamespace !== 'string' || typeof peerApplication !== 'string') return undefined;
  return { network, application, peerNamespace, peerApplication, token, isChosen: isChosen === true };
}

/** Whether two policies are the two sides of one link. */
export function isLinkPair(one: Policy, other: Policy): boolean {
  const names = (from: Policy, to: Policy) => {
    const [link, back] = [networkLinkOf(from), networkLinkOf(to)];
    if (link === undefined || back === undefined) return false;
    const isPeer = link.peerNamespace === to.metadata.namespace && link.peerApplication === back.application;
    return isPeer && link.network === back.network && link.token === back.token;
  };
  return names(one, other) && names(other, one);
}

/** @returns undefined unless the link is connected */
export function peerNamesOf(policy: Policy): PeerNames | undefined {
  const names = recordIn(policy, linkNames.peerNamesAnnotation);
  if (names === undefined) return undefined;
  const served = Object.entries(isRecord(names['served']) ? names['served'] : {});
  return { served: new Map(served.map(([name, labels]) => [name, hostNamesIn(labels)])), hidden: hostNamesIn(names['hidden']) };
}

/**
 * The services in a network, by their application.
 * @param policies those of one namespace
 */
export function networkMembers(policies: readonly Policy[], network: string): ReadonlyMap<string, readonly NetworkMember[]> {
  const members = new Map<string, NetworkMember[]>();
  for (const policy of policies) {
    const label = policy.metadata.name ?? '';
    // The API would reject the peer's policy for a label that is too long.
    if (label.length > 63) continue;

    const types = isRecord(policy.spec) ? policy.spec['policyTypes'] : undefined;
    const isInternal = Array.isArray(types) && types.includes('Egress');
    for (const [key, names] of Object.entries(recordIn(policy, linkNames.membershipAnnotation) ?? {})) {
      const [application = ''] = key.split('/');
      if (key === `${application}/${network}`)
        members.set(application, [...(members.get(application) ?? []), { label, names: hostNamesIn(names), isInternal }]);
    }
  }
  return members;
}
