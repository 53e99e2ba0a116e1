import { writeFileSync } from 'node:fs';
import { ConfigError, systemClock } from '@flotilla/process';
import { applyAddons } from '../../addons/addons.js';
import { printWarnings } from '../../checks/report.js';
import { openCluster } from '../../cluster-client.js';
import { Internet } from '../../hosts/internet.js';
import { endsAtLogout } from '../../hosts/own-cgroup.js';
import { namespacesProblem } from '../../hosts/probe.js';
import { type SavedCluster, StateDir } from '../../state-dir.js';
import { ControlClient } from '../../supervisor/control-client.js';
import { spawnSupervisor } from '../../supervisor/spawn-supervisor.js';
import type { Cluster, Host } from '../../topology/cluster.js';
import { localProcesses, namespaceProcesses } from '../../topology/processes.js';
import { stopCluster } from '../down/index.js';
import type { Verb } from '../verb.js';
import { bringUp, nodesReady, pageReady } from './bring-up.js';
import { runExample } from './example.js';
import { addUpOptions, readUpOptions, type UpOptions } from './options.js';
import { checkAddressesFree, checkWritable } from './preflight.js';
import { Progress } from './progress.js';
import { signInLink } from './sign-in-link.js';
import { summary } from './summary.js';
import { prepareTracing } from './tracing.js';
import type { WaitContext } from './wait.js';

const interruptedExitCode = 130;

export const up: Verb = {
  name: 'up',
  description: 'Start a highly available cluster on this machine and run an example on it',
  options: addUpOptions,
  async run(_, given) {
    const options = readUpOptions(given);
    const state = new StateDir(options.stateDir);
    const control = new ControlClient(state);
    if ((await control.processes()) !== undefined) return alreadyUp(state);
    const interrupted = new AbortController();
    const interrupt = () => interrupted.abort(new Error('interrupted'));
    process.once('SIGINT', interrupt);
    process.once('SIGTERM', interrupt);
    try {
      await startCluster(options, state, control, interrupted.signal);
      return 0;
    } catch (error) {
      if (!interrupted.signal.aborted) throw error;
      console.log('Interrupted: stopping what was started …');
      await stopCluster(state);
      return interruptedExitCode;
    }
  },
};

async function alreadyUp(state: StateDir): Promise<number> {
  const saved = state.load();
  if (saved === undefined) throw new ConfigError(`a supervisor runs, but ${state.root} has no cluster; stop it first`);
  console.log('The cluster is already up.\n');
  const client = await openCluster({ stateDir: state.root });
  console.log(summary(state, saved.cluster, await signInLink(client, saved.specs).finally(() => client.close())));
  return 0;
}

async function startCluster(options: UpOptions, state: StateDir, control: ControlClient, signal: AbortSignal): Promise<void> {
  const progress = new Progress(systemClock);
  checkWritable(state.root);
  const { cluster, specs } = await prepare(options, state, progress);
  await checkAddressesFree(specs);
  signal.throwIfAborted();
  spawnSupervisor(state);
  const context: WaitContext = { state, control, deadlineMs: systemClock.monotonicMs() + options.timeoutMs, signal };
  const client = await bringUp(context, cluster, progress);
  try {
    await applyAddons(client, cluster, state.pki);
    await nodesReady(context, client, cluster, progress);
    if (!options.bare) await runExample(context, client, cluster, progress);
    if (specs.some(({ component }) => component === 'dashboard')) await pageReady(context);
    console.log(`\n${summary(state, cluster, await signInLink(client, specs))}`);
    await printWarnings(state, console.log);
    const advice = endsAtLogout();
    if (advice !== undefined) console.log(`\n${advice}`);
  } finally {
    await client.close();
  }
}

/** Certificates, kubeconfigs and the saved topology: what is there stays. */
async function prepare(options: UpOptions, state: StateDir, progress: Progress): Promise<SavedCluster> {
  const before = state.load();
  if (before?.machine !== undefined)
    throw new ConfigError(
      `${state.root} makes this machine part of a cluster; give another --state-dir, or "flotilla reset" first`,
    );
  const cluster = await chooseCluster(options, before);
  if (before !== undefined) refuseOtherShape(before, cluster, options.stateDir);
  const { ensureStatePki } = await import('../../pki/ensure-state-pki.js');
  const saved = { cluster, specs: processesOf(cluster, options, state) };
  const written = await ensureStatePki(state, cluster, systemClock.wallMs());
  state.save(saved);
  if (cluster.bridge !== undefined) writeFileSync(state.resolvConf, Internet.resolvConf);
  progress.step(before === undefined ? `new cluster in ${state.root}` : `cluster found in ${state.root}`);
  if (written > 0) progress.step(`CA, certificates and kubeconfigs made (${written} files)`);
  return saved;
}

/** A cluster keeps the kind of hosts that it began with; a new one has namespaces where the machine allows them. */
async function chooseCluster(options: UpOptions, before: SavedCluster | undefined): Promise<Cluster> {
  const { hosts = before && (before.cluster.bridge === undefined ? 'loopback' : 'namespaces') } = options;
  if (hosts === 'loopback') return options.loopbackCluster;
  const problem = await namespacesProblem();
  if (problem === undefined) return options.namespaceCluster;
  if (hosts === undefined) return options.loopbackCluster;
  throw new ConfigError(`cannot create hosts from namespaces: ${problem.cause}. Fix: ${problem.fix}`);
}

function processesOf(cluster: Cluster, { extraArgs, apiPort, statsPort: stats, dashboardPort }: UpOptions, state: StateDir) {
  const { pki, data, wayOut, resolvConf, controlSocket } = state;
  const tracing = prepareTracing(cluster, state);
  if (cluster.bridge === undefined)
    return localProcesses(cluster, { pki, data, controlSocket, tracing }, extraArgs, { stats, dashboard: dashboardPort });
  return namespaceProcesses(cluster, { pki, data, wayOut, resolvConf, controlSocket, tracing }, extraArgs, {
    api: apiPort,
    stats,
    dashboard: dashboardPort,
  });
}

function refuseOtherShape(before: SavedCluster, cluster: Cluster, folder: string): void {
  const shape = ({ controlPlanes, nodes, serviceCidr, externalStore }: Cluster) =>
    `${addresses(controlPlanes)}, nodes ${addresses(nodes)}, services ${serviceCidr}, store ${externalStore?.endpoints.join(' ')}`;
  if (shape(before.cluster) === shape(cluster)) return;
  throw new ConfigError(
    `${folder} holds a cluster of another shape (${before.cluster.controlPlanes.length} control planes, ${before.cluster.nodes.length} nodes); ` +
      'give the same flags, another --state-dir, or delete it with "flotilla down --wipe"',
  );
}

function addresses(hosts: readonly Host[]): string {
  return hosts.map(({ address, outside }) => outside ?? address).join(' ');
}
