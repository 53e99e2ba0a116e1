/** The networks that the project shares with others. */

import type { Context, Member } from './member.ts';
import { networkNameOf } from './model.ts';
import { containerNamesOf, namesOf, networksOf } from './network.ts';

/**
 * Names the project's peers in the plan, and stops for a name that two of them have.
 * @returns the ambiguous names that the owner has accepted
 */
export function checkSharedNetworks(context: Context, members: readonly Member[]): readonly string[] {
  const { project, facts, choices, report } = context;
  const used = [...new Set(members.flatMap(networksOf))];
  for (const key of used) {
    const name = networkNameOf(project, key);
    const peers = facts.peers.filter(({ network }) => network === name).map((peer) => peer.project);
    if (peers.length > 0) report.note(`Shared: the network ${key}, with ${peers.join(', ')}`);
    else if (project.networks?.[key]?.external)
      report.note(
        `Not shared: the external network ${key} has only this project's services. To reach another project in it, pass --join ${key}=NAMESPACE`,
      );
  }

  const own = members
    .filter(({ isJob }) => !isJob)
    .flatMap((member) => [member.label, ...namesOf(member, members), ...containerNamesOf(context, member, members)]);
  const offers = facts.peers
    .filter(({ network }) => used.some((key) => networkNameOf(project, key) === network))
    .flatMap((peer) => peer.names.filter((name) => !own.includes(name)).map((name) => ({ ...peer, name })));

  return [...Map.groupBy(offers, ({ name }) => name)].flatMap(([name, group]) => {
    const owners = [...new Set(group.map((offer) => offer.project))];
    if (owners.length === 1) return [];

    // The applications that have joined one database often all have a service `web`, which that database never calls.
    const chosen = group.find(({ isChosen }) => isChosen);
    const problem = `the name ${name} is in the projects ${owners.join(' and ')}`;
    if (chosen === undefined || choices.ambiguous.includes(name)) {
      report.note(`Ambiguous: ${problem}, and leads to the one that had it first`);
      return chosen === undefined ? [] : name;
    }

    const key = used.find((one) => networkNameOf(project, one) === chosen.network) ?? chosen.network;
    const text = `${problem}, so a service could reach the wrong one; rename one of them, or call them by unique names such as PROJECT-SERVICE-1 and pass --allow-ambiguous ${name}`;
    report.add({ kind: 'consent', path: ['networks', key], text });
    return [];
  });
}
