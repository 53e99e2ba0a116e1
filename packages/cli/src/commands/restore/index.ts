import { spawnSync } from 'node:child_process';
import { existsSync, renameSync } from 'node:fs';
import { connect } from 'node:net';
import { resolve } from 'node:path';
import {
  flagOf,
  flotillaCommand,
  type Machine,
  machineProcesses,
  type ProcessSpec,
  type SavedCluster,
  StateDir,
} from '@flotilla/cluster';
import {
  allHealthy,
  connectAsAdmin,
  controlPlaneReady,
  StoreMembers,
  startService,
  stopService,
  withClient,
} from '@flotilla/machine';
import { ConfigError, systemClock } from '@flotilla/process';
import { stopProcesses } from '@flotilla/supervisor';
import type { Subcommand } from '../command.js';
import { forceHelp, stopCluster } from '../down/stop-cluster.js';

/** The flags that define a member's identity in the restored cluster. */
const identityFlags = ['name', 'data-dir', 'initial-cluster', 'initial-cluster-token', 'initial-advertise-peer-urls'];
const answerMs = 1_000;
/**
 * The revision bump. It exceeds what a cluster writes after a snapshot, so that running nodes do
 * not mistake new revisions for ones they have seen.
 */
const revisionsBetween = 1_000_000_000;

export const restore: Subcommand = {
  name: 'restore',
  named: true,
  arguments: '<snapshot>',
  description: 'Restore the store from a snapshot, and keep its current data beside it',
  options: (command) => void command.option('--force', `${forceHelp} (on a machine, pods keep running)`, false),
  async run([file = ''], options) {
    const state = new StateDir(String(options['stateDir']));
    const saved = state.load();
    if (saved === undefined) throw new ConfigError(`${state.root} contains no cluster; check --state-dir`);
    if (!saved.specs.some(({ component }) => component === 'store'))
      throw new ConfigError('this machine runs no store member; run "flotilla restore" on a machine that does');
    const snapshot = resolve(file);
    flotilla('store', 'snapshot', 'status', snapshot); // Validate the snapshot before stopping any process.
    for (const { address } of saved.storeHost?.members ?? [])
      if (address !== saved.storeHost?.host.address && (await answers(address)))
        throw new ConfigError(`the store member at ${address} is still running; run "flotilla down" on every store host first`);
    const now = saved.machine === undefined ? saved : await aloneAgain(state, saved, saved.machine);
    if (saved.machine === undefined) await stopCluster(state, { force: options['force'] === true });
    else {
      stopService();
      await stopProcesses(state);
    }
    for (const spec of now.specs.filter(({ component }) => component === 'store')) restoreMember(spec, snapshot);
    state.save(now);
    console.log('[restore] Restored the store from the snapshot; its previous data is kept next to the data directory');
    if (now.machine === undefined) {
      const onStoreHosts = 'Restore the same file on every other store host, then run "flotilla start" on each.';
      console.log(now.storeHost === undefined ? 'Run "flotilla up" to start the cluster.' : onStoreHosts);
      return 0;
    }
    console.log(`[restore] Processes run by ${await startService(state)}`);
    await withClient(connectAsAdmin(state.pki), (client) => controlPlaneReady(state, client));
    await allHealthy(state);
    console.log(
      '[restore] The cluster is restored. On each other control plane, run "flotilla reset --force", then the join command that "flotilla certs upload" prints here.',
    );
    return 0;
  },
};

/**
 * Reconfigures this machine's store member as a new single-member cluster.
 * @throws ConfigError if other members are running, since they would continue as the old cluster
 */
async function aloneAgain(state: StateDir, saved: SavedCluster, machine: Machine): Promise<SavedCluster> {
  const { pki, data } = state;
  const store = saved.specs.find(({ component }) => component === 'store');
  const others = (await memberAddresses(machine, pki, store)).filter((address) => address !== machine.host.address);
  for (const address of others)
    if (await answers(address))
      throw new ConfigError(
        `the control plane at ${address} is still running; run "flotilla down" on every other control plane first`,
      );
  const token = `restored-${systemClock.wallMs()}`;
  const member = {
    name: machine.host.name,
    initialCluster: `${machine.host.name}=${flagOf(store, 'initial-advertise-peer-urls')}`,
    state: 'new',
    token,
  } as const;
  const alone: Machine = { ...machine, member };
  return { cluster: saved.cluster, specs: machineProcesses(alone, { pki, data }), machine: alone };
}

/**
 * The addresses of all members. If they cannot be listed, those in this machine's
 * `--initial-cluster`.
 */
async function memberAddresses({ host }: Machine, pki: string, store: ProcessSpec | undefined): Promise<readonly string[]> {
  const members = new StoreMembers([host.address], pki);
  try {
    return (await members.hosts()).map(({ address }) => address);
  } catch {
    // Fall back to the addresses in --initial-cluster, because the store is usually down when it has to be restored.
    return [...(flagOf(store, 'initial-cluster') ?? '').matchAll(/https:\/\/([^:,]+):\d+/g)].map(([, address = '']) => address);
  } finally {
    await members.close();
  }
}

function answers(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port: 2379, timeout: answerMs });
    const done = (open: boolean) => {
      socket.destroy();
      resolve(open);
    };
    socket.once('connect', () => done(true));
    socket.once('error', () => done(false));
    socket.once('timeout', () => done(false));
  });
}

function restoreMember(spec: ProcessSpec, snapshot: string): void {
  const folder = flagOf(spec, 'data-dir') ?? '';
  if (existsSync(folder)) renameSync(folder, `${folder}.before-${systemClock.wallMs()}`);
  const later = [`--bump-revision=${revisionsBetween}`, '--mark-compacted'];
  flotilla('store', 'snapshot', 'restore', snapshot, ...later, ...identityFlags.map((name) => `--${name}=${flagOf(spec, name)}`));
}

/**
 * Runs a `flotilla` command.
 * @throws ConfigError with its standard error if it fails
 */
function flotilla(...args: readonly string[]): void {
  const [executable, ...leading] = flotillaCommand;
  const { status, stderr } = spawnSync(executable, [...leading, ...args], { encoding: 'utf8' });
  if (status !== 0) throw new ConfigError(stderr.trim().replace(/^Error: /, ''));
}
