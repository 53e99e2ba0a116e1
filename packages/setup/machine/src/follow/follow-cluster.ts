import { ignoreNotFound, resourceTypes } from '@flotilla/api';
import { type Logger, sleep } from '@flotilla/base';
import { isTransientError } from '@flotilla/client';
import type { Machine, SavedCluster, StateDir } from '@flotilla/cluster';
import { systemClock } from '@flotilla/process';
import { ControlClient } from '@flotilla/supervisor';
import { connectAsAdmin, connectAsKubelet, withClient } from '../bootstrap/api-clients.js';
import { retiredAnnotation } from '../bootstrap/node-state.js';
import { withStore } from '../bootstrap/store-members.js';
import { followPublishedCa, republishCa } from '../keys/follow-ca.js';
import { followMs } from '../limits.js';
import { isRunningElsewhere, readEntries, readEntry } from '../steps/journal.js';
import { storeMemberOf } from '../store-repair/local-member.js';
import { followEndpoint } from './follow-endpoint.js';
import { followStoreHosts, recordMove } from './follow-store.js';
import { followWireguard } from './follow-wireguard.js';

/**
 * Carries out this machine's part of the operations that were started elsewhere, or by a boot with a new address.
 * It compares states instead of receiving commands, so a machine that was off catches up.
 */
export async function followCluster(state: StateDir, log: Logger, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      await sleep(systemClock, followMs, signal);
      const saved = state.load();
      if (saved !== undefined && !isBeingConfigured(state)) await followOnce(state, saved);
    } catch (err) {
      if (!signal.aborted && !isTransientError(err)) log.warn({ err }, "failed to follow the cluster's changes; retrying");
    }
  }
}

/** Until `init` has finished, the store may hold the settings of a backup's cluster. */
function isBeingConfigured(state: StateDir): boolean {
  if (readEntry(state, 'init') !== undefined) return true;
  const waitsForFollowers = /^flotilla change (endpoint|cidrs|wireguard)/;
  return readEntries(state).some((entry) => isRunningElsewhere(entry) && !waitsForFollowers.test(entry.command));
}

async function followOnce(state: StateDir, saved: SavedCluster): Promise<void> {
  const { machine } = saved;
  if (machine?.isRetired === true) return stopRemovedMember(state, saved);
  if ((machine ?? saved.storeHost)?.move !== undefined) return recordMove(state);
  if (machine === undefined || (await followStoreHosts(state, machine))) return;
  await withClient(machine.controlPlane ? connectAsAdmin(state.pki) : connectAsKubelet(state, machine), async (client) => {
    const node = await client.resource(resourceTypes.nodes).get(machine.host.name).catch(ignoreNotFound);
    if (node?.metadata.annotations?.[retiredAnnotation] !== undefined) return stopForGood(state, saved, machine);
    if (machine.controlPlane) await republishCa(state, client);
    else if (node !== undefined) await followPublishedCa(state, client, node);
    if (node !== undefined) await followEndpoint(state, machine, client, node);
    if (node !== undefined) await followWireguard(state, client, node);
  });
}

/** The store member keeps running, because its own removal may need its vote. */
async function stopForGood(state: StateDir, saved: SavedCluster, machine: Machine): Promise<void> {
  const control = new ControlClient(state);
  const specs = saved.specs.filter(({ component }) => component === 'store');
  state.save({ ...saved, specs, machine: { ...machine, isRetired: true } });
  await control.terminatePods();
  await control.reload();
}

async function stopRemovedMember(state: StateDir, saved: SavedCluster): Promise<void> {
  const member = storeMemberOf(saved);
  if (member === undefined) return;
  const hosts = await withStore(member.peerAddresses, state.pki, (store) => store.hosts());
  if (hosts.some(({ address }) => address === member.address)) return;
  state.save({ ...saved, specs: [] });
  await new ControlClient(state).reload();
}
