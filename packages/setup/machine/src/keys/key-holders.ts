import { ignoreNotFound, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { certificateNames, type Host, openCluster, type SavedCluster, type StateDir } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import type { KeyValueStore } from '@flotilla/store-client';
import { ControlClient } from '@flotilla/supervisor';
import { connectAsAdmin, withClient } from '../bootstrap/api-clients.js';
import { controlPlaneHosts } from '../bootstrap/control-planes.js';
import { filesOfCa, readKeyFiles } from '../bootstrap/key-files.js';
import { certsSecret } from '../bootstrap/publish-cluster-config.js';
import { withStore } from '../bootstrap/store-members.js';
import { certificateWaitMs } from '../limits.js';
import { retryWhileBusy, waitFor } from '../wait-for.js';
import { apiServersOf, completeInstall, installKeys, type KeyUpdate } from './install-keys.js';
import { pingHost, sendKeys } from './key-channel.js';
import { withStoreClient } from './store-access.js';

const lockKey = Buffer.from('flotilla-keys/lock');
const lockTtlSeconds = 30;

/** @throws ConfigError unless this machine holds the cluster's keys and can change them */
export function loadKeyHolder(state: StateDir): SavedCluster {
  const saved = state.loadToChange();
  if (saved === undefined || apiServersOf(state).length === 0)
    throw new ConfigError(`${state.root} contains no control plane; run this command on one, or check --state-dir`);
  if (saved.host !== undefined)
    throw new ConfigError(
      'the hosts of Docker Compose and "flotilla host" cannot change their keys; to get new ones, restore the namespaces of a backup into a new cluster',
    );
  return saved;
}

export async function isRunning(state: StateDir): Promise<boolean> {
  return (await new ControlClient(state).supervisor()) !== undefined;
}

/** @throws ConfigError */
export async function refuseStopped(state: StateDir): Promise<void> {
  if (!(await isRunning(state)))
    throw new ConfigError('the cluster is not running here; run "flotilla start" on a machine, or "flotilla up"');
}

/** @throws ConfigError unless every control plane and store host can receive keys */
export async function checkKeyHolders(state: StateDir): Promise<void> {
  await refuseStopped(state);
  const { controlPlanes, storeHosts } = await otherKeyHolders(state);
  await withStoreClient(state, (store) => Promise.all([...controlPlanes, ...storeHosts].map((host) => pingHost(store, host))));
}

/** Runs idempotent requests as the administrator, on a machine or beside a local cluster. */
export function withApi<T>(state: StateDir, use: (client: ApiClient) => Promise<T>): Promise<T> {
  const open = () => (state.load()?.machine === undefined ? openCluster({ stateDir: state.root }) : connectAsAdmin(state.pki));
  return retryWhileBusy('respond', () => withClient(open(), use));
}

/**
 * Applies an update here, and then on every other control plane. Store hosts get only the store's CA.
 * @param plan called while no other machine can change the keys
 */
export async function shareKeys(state: StateDir, plan: () => KeyUpdate | Promise<KeyUpdate>): Promise<void> {
  await refuseStopped(state);
  await completeInstall(state);
  const { machine } = loadKeyHolder(state);
  if (machine === undefined) return installKeys(state, await plan());
  await withStoreClient(state, (store) =>
    withLock(store, machine.host.name, async () => {
      const update = await plan();
      await installKeys(state, update);
      // A control plane that joined with the uploaded keys would lack the new ones.
      await withApi(state, (client) =>
        client.resource(resourceTypes.secrets).delete(certsSecret.name, certsSecret).catch(ignoreNotFound),
      );
      const { controlPlanes, storeHosts } = await otherKeyHolders(state);
      for (const host of controlPlanes) await sendKeys(store, host, update);
      if (update.files === undefined) return;
      for (const host of storeHosts)
        await sendKeys(store, host, { files: readKeyFiles(state.pki, filesOfCa(certificateNames.storeCa)) });
    }),
  );
}

async function otherKeyHolders(state: StateDir): Promise<Record<'controlPlanes' | 'storeHosts', readonly Host[]>> {
  const { machine } = loadKeyHolder(state);
  if (machine === undefined) return { controlPlanes: [], storeHosts: [] };
  const all = await withApi(state, (client) => controlPlaneHosts(client, machine, state.pki));
  const { storeHosts } = machine.settings;
  return {
    controlPlanes: all.filter(({ address }) => address !== machine.host.address),
    storeHosts: storeHosts === undefined ? [] : await withStore(storeHosts, state.pki, (members) => members.hosts()),
  };
}

/** A machine takes over its own lock, because its journal already excludes a second command. */
async function withLock(store: KeyValueStore, owner: string, work: () => Promise<void>): Promise<void> {
  const { id: lease } = await store.leaseGrant(lockTtlSeconds);
  const renewal = setInterval(() => void Promise.allSettled([store.leaseKeepAlive(lease)]), (lockTtlSeconds * 1_000) / 6);
  try {
    await waitFor("the lock on the cluster's keys", certificateWaitMs, async () => {
      const [held] = (await store.range({ key: lockKey })).kvs;
      const holder = held === undefined ? owner : Buffer.from(held.value).toString();
      if (holder !== owner) throw new Error(`a command on ${holder} is changing them`);
      const { succeeded } = await store.txn({
        compare: [{ key: lockKey, result: 'equal', target: { modRevision: held?.modRevision ?? 0 } }],
        success: [{ put: { key: lockKey, value: Buffer.from(owner), lease } }],
        failure: [],
      });
      return succeeded || undefined;
    });
    await work();
  } finally {
    clearInterval(renewal);
    await Promise.allSettled([store.leaseRevoke(lease)]); // Otherwise it expires.
  }
}
