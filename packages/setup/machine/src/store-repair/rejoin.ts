import { ConfigError, unlessAborted } from '@flotilla/base';
import type { StateDir } from '@flotilla/cluster';
import type { LocalMember } from '../identity/local-member.js';
import { refuseReplaced } from '../identity/replaced-machine.js';
import { rejoinCheckMs } from '../limits.js';
import { refuseRetired } from '../steps/preconditions.js';
import { RepairSite } from './repair-site.js';

/**
 * Gives a member the cluster's data in place of its own, which is kept beside the data directory. The member then
 * replaces itself, as after the loss of its disk.
 * @param name the name of the member or of its process; may be omitted on a host with one member
 * @param signal ends the command, after it has started the member again
 * @throws ConfigError before it changes anything, if this machine was replaced or retired, or the others have no quorum
 */
export async function rejoinStore(
  state: StateDir,
  name: string | undefined,
  print: (line: string) => void,
  signal: AbortSignal = new AbortController().signal,
): Promise<void> {
  await refuseReplaced(state, rejoinCheckMs);
  refuseRetired(state.load()?.machine);
  const site = new RepairSite(state, 'rejoin');
  const member = choose(site.members, name);
  if ((await site.survey([member.address], (store) => store.check('readyz'))).size > 0) {
    print(`[rejoin] The store member ${member.name} is healthy, so nothing was changed`);
    return;
  }
  await site.whileStopped([member], async () => {
    if ((await site.survey(member.peerAddresses, (store) => store.check('readyz/linearizable_read'))).size === 0)
      throw new ConfigError(
        (await site.untrustedPeersText()) ??
          `the other members have no quorum, so the data of ${member.name} may be needed, and was not changed; start them, or run "flotilla recover" on the host with the newest data`,
      );
    signal.throwIfAborted();
    const aside = member.setAside();
    if (aside !== undefined) print(`[rejoin] Moved the data of ${member.name} to ${aside}; delete it when you do not need it`);
  });
  await unlessAborted(site.finish([member], print), signal);
  print(`[rejoin] ${member.name} takes its data from the other members`);
}

function choose(members: readonly LocalMember[], name: string | undefined): LocalMember {
  const [member, ...more] = members.filter(
    (candidate) => name === undefined || name === candidate.name || name === candidate.spec.name,
  );
  if (member !== undefined && more.length === 0) return member;
  throw new ConfigError(
    `name the store member of this host that is to rejoin: ${members.map((candidate) => candidate.name).join(', ')}`,
  );
}
