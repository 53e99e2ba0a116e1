/** Services that have left the files, as with their profile, but still run. As in Docker, they stay in their networks. */

import { composeNames, type KubernetesObject } from '@flotilla/api';
import { loginServiceOf } from '@flotilla/deploy';
import { annotationOf, fieldAt, listAt, textAt, withField } from '@flotilla/records';
import type { Context, Member } from './member.ts';
import { namesOf, networksAnnotation, networksOf, peerSelector } from './network.ts';
import { findLive } from './running.ts';
import type { Login } from './site-options.ts';

export interface KeptService {
  readonly label: string;
  /** The services of the release that share a network with it. */
  readonly peers: readonly Member[];
  /** Its NetworkPolicy, if that must admit more of them. It is not part of the release. */
  readonly policy: KubernetesObject | undefined;
}

function keptLabels({ facts, running }: Context, members: readonly Member[]): readonly string[] {
  const staying = running.filter(({ owner }) => owner === 'none' || (owner === 'project' && facts.keepsLeftovers));
  return staying.map(({ label }) => label).filter((label) => members.every((member) => member.label !== label));
}

export function keptServices(context: Context, members: readonly Member[]): readonly KeptService[] {
  const { facts } = context;
  return keptLabels(context, members).flatMap((label) => {
    const policy = findLive(facts, 'NetworkPolicy', label);
    if (policy === undefined) return [];

    const admitted = admittedBy(policy);
    // A policy of Flotilla 0.10 names only the peers.
    const networks = annotationOf(policy, networksAnnotation)?.split(',');
    const peers = members.filter((member) =>
      networks === undefined
        ? admitted.includes(member.label)
        : networksOf(member).some((network) => networks.includes(`${facts.application}/${network}`)),
    );
    const added = peers.map((peer) => peer.label).filter((peer) => !admitted.includes(peer));
    return peers.length === 0 ? [] : { label, peers, policy: added.length === 0 ? undefined : withPeers(policy, added) };
  });
}

/** The services of the release with which the gateway checks the logins of kept sites. */
export function keptLogins(context: Context, members: readonly Member[]): readonly Login[] {
  return keptLabels(context, members).flatMap((label) => {
    const login = loginServiceOf(findLive(context.facts, 'Ingress', label));
    const member = members.find((one) => one.label === login?.name && context.facts.namespace === login.namespace);
    return member === undefined || login === undefined ? [] : { member, port: login.port };
  });
}

/** A service keeps its earlier names while a kept one can reach it, because that may have given it one with `links`. */
export function keptAliases(
  { facts }: Context,
  member: Member,
  members: readonly Member[],
  kept: readonly KeptService[],
): string[] {
  if (!kept.some(({ peers }) => peers.includes(member))) return [];

  const taken = members.flatMap((other) => [other.label, ...namesOf(other, members)]);
  const earlier = annotationOf(findLive(facts, 'Service', member.label), composeNames.aliasesAnnotation)?.split(',') ?? [];
  return earlier.filter((name) => !taken.includes(name));
}

function admittedBy(policy: KubernetesObject): readonly unknown[] {
  return listAt(policy, 'spec', 'ingress')
    .flatMap((rule) => listAt(rule, 'from'))
    .flatMap((peer) => listAt(peer, 'podSelector', 'matchExpressions'))
    .filter((expression) => textAt(expression, 'key') === composeNames.serviceLabel)
    .flatMap((expression) => listAt(expression, 'values'));
}

function withPeers(policy: KubernetesObject, labels: readonly string[]): KubernetesObject {
  const spec = {
    ...Object(fieldAt(policy, 'spec')),
    ingress: [...listAt(policy, 'spec', 'ingress'), { from: peerSelector(labels) }],
    ...(listAt(policy, 'spec', 'policyTypes').includes('Egress') && {
      egress: [...listAt(policy, 'spec', 'egress'), { to: peerSelector(labels) }],
    }),
  };
  return withField(policy, ['spec'], spec);
}
