import { ignoreNotFound, type Node, type Persisted, resourceTypes } from '@flotilla/api';
import { withDeadline } from '@flotilla/base';
import { type Host, type Machine, placeOf, type SavedCluster, type StateDir } from '@flotilla/cluster';
import { type MachineIdentity, type NameFacts, successorOf } from '@flotilla/operations';
import { systemClock } from '@flotilla/process';
import { hasAddress } from '../bootstrap/address-change.js';
import { connect, withClient } from '../bootstrap/api-clients.js';
import { readyMembers, withStore } from '../bootstrap/store-members.js';
import { successorCheckMs } from '../limits.js';
import { addressOf, storeMemberOf } from './local-member.js';
import { kubeletConnectionWithPeers } from './peer-connection.js';

export function identityOf(saved: SavedCluster, host: Host): MachineIdentity {
  return { ...host, machineId: saved.machine?.id, memberId: ownMemberId(saved, host) };
}

/** A member that was removed while it ran beside its successor has recorded only the successor under its name. */
function ownMemberId(saved: SavedCluster, host: Host): string | undefined {
  const record = storeMemberOf(saved)?.record;
  if (record === undefined) return undefined;
  const address = addressOf(record);
  return address === host.address || placeOf(saved)?.move !== undefined || hasAddress(address) ? record.id : undefined;
}

/**
 * Finds the machine that has taken over this one's name.
 * @returns undefined also if the cluster does not respond, because a machine must be able to start before the others.
 * That permits nothing: the API servers and the store reject a replaced machine themselves.
 */
export async function findSuccessor(
  state: StateDir,
  saved: SavedCluster,
  withinMs: number = successorCheckMs,
): Promise<Host | undefined> {
  const { machine } = saved;
  const host = placeOf(saved)?.host;
  if (host === undefined || machine?.successor !== undefined) return machine?.successor;
  const self = identityOf(saved, host);
  const peers = storeMemberOf(saved)?.peerAddresses ?? [];
  const [node, store] = await Promise.allSettled([
    machine && readNode(state, saved, machine, withinMs),
    readStore(state, self, peers, withinMs),
  ]);
  return successorOf(self, {
    node: node.status === 'fulfilled' ? node.value : undefined,
    ...(store.status === 'fulfilled' ? store.value : { members: [], workingElsewhere: [] }),
    nowMs: systemClock.wallMs(),
  });
}

/** Also queries the other control planes, because the API server of one whose member was removed does not work. */
async function readNode(
  state: StateDir,
  saved: SavedCluster,
  machine: Machine,
  withinMs: number,
): Promise<Persisted<Node> | undefined> {
  const connection = await kubeletConnectionWithPeers(state, saved, machine);
  return firstResponse(connection.servers, withinMs, (server, signal) =>
    withClient(connect({ ...connection, servers: [server] }), (client) =>
      client.resource(resourceTypes.nodes).get(machine.host.name, { signal }).catch(ignoreNotFound),
    ),
  );
}

async function readStore(
  { pki }: StateDir,
  { name, memberId }: MachineIdentity,
  peers: readonly string[],
  withinMs: number,
): Promise<Pick<NameFacts, 'members' | 'workingElsewhere'>> {
  const members = await firstResponse(peers, withinMs, (peer, signal) =>
    withStore([peer], pki, (store) => {
      signal.addEventListener('abort', () => void store.close());
      return store.identified();
    }),
  );
  const namesakes = members.filter((member) => member.name === name && member.id !== memberId && !hasAddress(member.address));
  const addresses = namesakes.map(({ address }) => address);
  return { members, workingElsewhere: await readyMembers(addresses, pki) };
}

/** Queries all servers concurrently, so that one that is off delays nothing. */
function firstResponse<T>(
  servers: readonly string[],
  withinMs: number,
  query: (server: string, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const answered = new AbortController();
  const attempts = servers.map((server) =>
    withDeadline(systemClock, withinMs, answered.signal, (signal) => query(server, signal)),
  );
  return Promise.any(attempts).finally(() => answered.abort());
}
