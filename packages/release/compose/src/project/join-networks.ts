/** `--join`: the links to other projects. They are not part of a release, so no rollback makes or ends one. */

import { randomUUID } from 'node:crypto';
import {
  ignoreNotFound,
  isLinkPair,
  type KubernetesObject,
  linkNames,
  type NetworkLink,
  networkLinkOf,
  networkMembers,
  peerNamesOf,
  type ResourceNames,
  resourceTypes,
  unconnectedLinkSpec,
} from '@flotilla/api';
import { ConfigError, sleep } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { ignoreForbidden } from '@flotilla/records';
import type { Facts, Peer } from '../translate/facts.ts';
import { manifest } from '../translate/manifest.ts';
import { networkNameOf, type Project } from '../translate/model.ts';
import { shortHash, toLabel } from '../translate/names.ts';
import { createNamespace } from './create-namespace.ts';

const policyType: ResourceNames = resourceTypes.networkPolicies;
const connectTimeoutMs = 30_000;
const pollMs = 100;

interface Access {
  readonly client: ApiClient;
  readonly signal: AbortSignal;
}

/** One side of a link, with the namespace of its policy. */
type Side = Omit<NetworkLink, 'token'> & { readonly namespace: string };

export interface Joining {
  /** As they will be after the release. */
  readonly peers: readonly Peer[];
  /** Both list the project's own sides. */
  readonly joined: readonly Side[];
  readonly left: readonly Side[];
  readonly notes: readonly string[];
}

/** @throws ConfigError */
export async function planJoining(
  project: Project,
  { application, namespace, flags, live }: Pick<Facts, 'application' | 'namespace' | 'flags' | 'live'>,
  access: Access,
): Promise<Joining> {
  const wishes = flags.joins.map((wish) => ({ ...wish, network: networkNameOf(project, wish.network) }));
  const isLeft = ({ network }: NetworkLink) => wishes.some((wish) => wish.network === network && wish.namespace === '');
  const links = live.flatMap((policy) => {
    const link = policy.kind === 'NetworkPolicy' ? networkLinkOf(policy) : undefined;
    return link?.application === application ? { ...link, namespace, names: peerNamesOf(policy) } : [];
  });
  const left = links.filter(isLeft);
  const peers = links.flatMap(({ names, ...link }) =>
    names === undefined || isLeft(link) ? [] : toPeer(link, [...names.served.keys(), ...names.hidden]),
  );

  const known = Object.keys(project.networks ?? {}).map((key) => networkNameOf(project, key));
  const unknown = wishes.find(({ network }) => !known.includes(network) && !left.some((link) => link.network === network));
  if (unknown !== undefined)
    throw new ConfigError(`--join: the project has no network ${unknown.network}; it has ${known.join(', ') || 'none'}`);

  const joined: Side[] = [];
  const notes = new Set(left.map((link) => `Left first: ${describe(link)}`));
  for (const { network, namespace: target } of wishes.filter((wish) => wish.namespace !== '')) {
    const has = (prefix: string) => peers.some((peer) => peer.network === network && `${peer.project}/`.startsWith(`${prefix}/`));
    if (!(await mayLink(access, target))) {
      // A script may pass the flag every time.
      if (has(target)) continue;
      throw new ConfigError(
        `--join: you may not write NetworkPolicies in the namespace ${target}; ask someone with the role edit in both namespaces to release once with this flag`,
      );
    }

    const found = (await projectsIn(access, network, target)).filter(
      (one) => one.peerNamespace !== namespace || one.peerApplication !== application,
    );
    if (!found.some(({ peerNamespace }) => peerNamespace === target))
      throw new ConfigError(
        `--join: no other project in the namespace ${target} has a service in the network ${network}; release that project first, with this version of Flotilla`,
      );

    for (const { names, ...other } of found) {
      const isChosen = wishes.some((wish) => wish.network === network && wish.namespace === other.peerNamespace);
      const side = { ...other, network, namespace, application, isChosen };
      if (has(projectOf(side))) continue;
      if (names === undefined) {
        notes.add(`Not joined: ${describe(side)}, because you may not write NetworkPolicies in its namespace`);
        continue;
      }
      notes.add(`Joined first: ${describe(side)}`);
      joined.push(side);
      peers.push(toPeer(side, names));
    }
  }
  return { peers, joined, left, notes: [...notes] };
}

/**
 * For a project's first release, which could otherwise succeed without the database that it expects in an external network.
 * A user who may not list the policies of all namespaces only gets the plan's note.
 * @throws ConfigError if a project of another namespace is in such a network, and `--join` does not name that network
 */
export async function refuseUndecidedNetworks(
  project: Project,
  { namespace, flags }: Pick<Facts, 'namespace' | 'flags'>,
  { client, signal }: Access,
): Promise<void> {
  const decided = flags.joins.map(({ network }) => networkNameOf(project, network));
  const open = Object.entries(project.networks ?? {}).flatMap(([key, network]) =>
    network?.external && !decided.includes(networkNameOf(project, key)) ? [key] : [],
  );
  if (open.length === 0) return;

  const { items = [] } = (await client.resource(policyType).list({ signal }).catch(ignoreForbidden)) ?? {};
  // A staging site would otherwise find production's services, and be advised to join them.
  const own = Object.keys(project.services).map((name) => toLabel(name));
  const foreign = items.filter(({ metadata }) => !own.includes(metadata.name ?? ''));
  const problems = open.flatMap((key) => {
    const members = foreign.filter((policy) => networkMembers([policy], networkNameOf(project, key)).size > 0);
    const others = [...new Set(members.map(({ metadata }) => metadata.namespace))].filter((other) => other !== namespace);
    if (others.length === 0) return [];
    return `the external network ${key} has projects in other namespaces (${others.join(', ')}); pass --join ${key}=NAMESPACE to share it with one, or --join ${key}= to stay apart`;
  });
  if (problems.length > 0) throw new ConfigError(problems.join('\n'));
}

type Other = Pick<NetworkLink, 'peerNamespace' | 'peerApplication'>;

function projectOf({ peerNamespace, peerApplication }: Other): string {
  return `${peerNamespace}/${peerApplication}`;
}

function describe(side: Side): string {
  return `the project ${projectOf(side)}, in the network ${side.network}`;
}

function toPeer(side: Side, names: readonly string[]): Peer {
  return { network: side.network, project: projectOf(side), names, isChosen: side.isChosen };
}

async function mayLink({ client, signal }: Access, namespace: string): Promise<boolean> {
  const resourceAttributes = { namespace, verb: 'create', group: policyType.group, resource: policyType.plural };
  const { status } = await client.request<{ readonly status?: { readonly allowed?: boolean } }>({
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    body: { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec: { resourceAttributes } },
    signal,
  });
  return status?.allowed === true;
}

/** The namespace's projects in a network, and those that share it with them. One that the user may not join has no `names`. */
async function projectsIn(
  access: Access,
  network: string,
  target: string,
): Promise<readonly (Other & { readonly names?: readonly string[] })[]> {
  const list = async (namespace: string): Promise<readonly KubernetesObject[]> =>
    (await access.client.resource(policyType).list({ namespace, signal: access.signal })).items;
  const policies = await list(target);
  const members = networkMembers(policies, network);
  const found: (Other & { readonly names?: readonly string[] })[] = [...members].map(([peerApplication, services]) => ({
    peerNamespace: target,
    peerApplication,
    names: services.flatMap(({ names }) => names),
  }));

  for (const policy of policies) {
    const link = networkLinkOf(policy);
    if (link?.network !== network || peerNamesOf(policy) === undefined) continue;

    const { peerNamespace, peerApplication } = link;
    if (!(await mayLink(access, peerNamespace))) {
      found.push({ peerNamespace, peerApplication });
      continue;
    }
    // Anyone can write one side of a link, and would otherwise have an administrator open any namespace.
    const theirs = await list(peerNamespace);
    const services = theirs.some((other) => isLinkPair(policy, other)) && networkMembers(theirs, network).get(peerApplication);
    if (services) found.push({ peerNamespace, peerApplication, names: services.flatMap(({ names }) => names) });
  }
  return found;
}

/**
 * Runs before the release, whose new pods may need their peers to start.
 * @throws ConfigError if the cluster does not connect a link
 */
export async function joinNetworks({ joined, left }: Joining, access: Access, print: (line: string) => void): Promise<void> {
  const { client, signal } = access;
  const policies = client.resource<KubernetesObject>(policyType);
  const remove = (side: Side) => policies.delete(nameOf(side), { namespace: side.namespace, signal }).catch(ignoreNotFound);

  for (const side of left) {
    await remove(side);
    // One side is enough to end a link.
    await remove(otherSide(side)).catch(ignoreForbidden);
    print(`Left ${describe(side)}`);
  }

  for (const side of joined) {
    await createNamespace(access, side.namespace);
    const token = randomUUID();
    for (const one of [otherSide(side), side]) {
      await remove(one);
      await policies.create(policyOf(one, token), { signal });
    }
    await awaitConnection(access, side);
    print(`Joined ${describe(side)}`);
  }
}

function otherSide({ network, namespace, application, peerNamespace, peerApplication }: Side): Side {
  const peer = { peerNamespace: namespace, peerApplication: application };
  return { network, namespace: peerNamespace, application: peerApplication, ...peer, isChosen: false };
}

/** No service's policy has a dot in its name. */
function nameOf(side: Side): string {
  return `link.${side.peerNamespace}.${shortHash(`${side.application} ${side.peerApplication} ${side.network}`, 10)}`;
}

function policyOf(side: Side, token: string): KubernetesObject {
  const { namespace, ...link } = side;
  const annotations = { [linkNames.linkAnnotation]: JSON.stringify({ ...link, token }) };
  const policy = manifest(
    'networking.k8s.io/v1',
    'NetworkPolicy',
    { name: nameOf(side), annotations },
    { spec: unconnectedLinkSpec },
  );
  return { ...policy, metadata: { ...policy.metadata, namespace, labels: { [linkNames.label]: 'true' } } };
}

async function awaitConnection({ client, signal }: Access, side: Side): Promise<void> {
  const dueMs = client.clock.monotonicMs() + connectTimeoutMs;
  while (peerNamesOf(await client.resource(policyType).get(nameOf(side), { namespace: side.namespace, signal })) === undefined) {
    if (client.clock.monotonicMs() > dueMs)
      throw new ConfigError(
        `cannot join ${describe(side)}: no controller manager has connected the two. Nothing was released; upgrade the cluster if it is older than this command, or run "flotilla status"`,
      );
    await sleep(client.clock, pollMs, signal);
  }
}
