/** A claim is on one node, so services that are connected through claims must all run there. */

import { type Context, type Member, ownValue } from './member.ts';
import { imageNameOf } from './model.ts';
import { architectureIn, buildPlatformOf } from './platform.ts';

export interface ClaimUser {
  readonly member: Member;
  readonly claims: readonly string[];
}

export interface Placement {
  /** Those of the service's whole group. */
  readonly claims: readonly string[];
  /** Claims that the pods name without mounting them, so that the first pod of a group creates all its volumes on one node. */
  readonly unmounted: readonly string[];
  /** The CPU architecture that the pods need. */
  readonly architecture: string | undefined;
}

export function placeMembers(context: Context, users: readonly ClaimUser[]): ReadonlyMap<Member, Placement> {
  const placements = new Map<Member, Placement>();
  for (const group of groupsOf(users)) {
    const claims = [...new Set(group.flatMap((user) => user.claims))].sort();
    reportGroup(context, group, claims);

    // If each two share a claim, the later pod follows the earlier one anyway.
    const mayPart = group.some((one) => group.some((other) => !other.claims.some((claim) => one.claims.includes(claim))));
    const architectures = group.map(({ member }) => architectureOf(context, member));
    for (const [index, { member, claims: own }] of group.entries()) {
      const unmounted = mayPart ? claims.filter((claim) => !own.includes(claim)) : [];
      placements.set(member, { claims, unmounted, architecture: architectures[index] ?? architectures.find(Boolean) });
    }
  }
  return placements;
}

/** For a service that needs what kubelets of 0.10 lack. It would stop, and its new pod could start nowhere. */
export function checkFileNodes({ facts: { oldNodes, claims: known }, report }: Context, { member, claims }: ClaimUser): void {
  const old = claims.map((claim) => ownValue(known, claim)?.node).find((node) => node && oldNodes?.names.includes(node));
  if (old === undefined && !oldNodes?.areAll) return;
  const where = old === undefined ? 'no node has that; upgrade the cluster' : `its data is on ${old}; upgrade that node`;
  report.refuse(member.path, `its mounts need a node with Flotilla 0.11 or newer, but ${where}`);
}

function groupsOf(users: readonly ClaimUser[]): readonly (readonly ClaimUser[])[] {
  let groups: (readonly ClaimUser[])[] = [];
  for (const user of users) {
    const joined = groups.filter((group) => group.some(({ claims }) => claims.some((claim) => user.claims.includes(claim))));
    groups = [...groups.filter((group) => !joined.includes(group)), [...joined.flat(), user]];
  }
  return groups;
}

function reportGroup({ facts, report }: Context, group: readonly ClaimUser[], claims: readonly string[]): void {
  const names = group
    .map(({ member: { name, replicas } }) => (replicas > 1 ? `${name} (${replicas} replicas)` : name))
    .join(', ');
  const pods = group.reduce((sum, { member }) => sum + member.replicas, 0);
  if (pods > 1 && claims.length > 0)
    report.note(`On one node: ${names}, because of the ${claims.length > 1 ? 'claims' : 'claim'} ${claims.join(', ')}`);

  const bound = claims.flatMap((claim) => [ownValue(facts.claims, claim)?.node ?? []].flat().map((node) => ({ claim, node })));
  if (new Set(bound.map(({ node }) => node)).size <= 1) return;
  const places = bound.map(({ claim, node }) => `${claim} is on ${node}`).join(', and ');
  report.refuse(group.at(-1)?.member.path ?? [], `the claims of ${names} must be on one node, but ${places}; do not mount both`);
}

function architectureOf({ project, facts }: Context, { service, imageName }: Member): string | undefined {
  const [, builder] =
    Object.entries(project.services).find(([name, { build }]) => build && imageNameOf(project, name) === imageName) ?? [];
  return architectureIn(service.platform || (builder && buildPlatformOf(builder, facts.architecture)));
}
