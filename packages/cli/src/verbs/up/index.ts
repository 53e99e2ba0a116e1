import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { applyAddons, isMachine, openCluster, type SavedCluster, StateDir } from '@flotilla/cluster';
import { ConfigError, systemClock } from '@flotilla/process';
import {
  ControlClient,
  endsAtLogout,
  ensureOciRuntime,
  printWarnings,
  requireLinux,
  spawnSupervisor,
} from '@flotilla/supervisor';
import { stopCluster } from '../down/stop-cluster.js';
import type { Verb } from '../verb.js';
import { bringUp, nodesReady, pageReady } from './bring-up.js';
import { runExample } from './example.js';
import { addUpOptions, readUpOptions, type UpOptions } from './options.js';
import { checkAddressesFree, checkWritable } from './preflight.js';
import { prepare } from './prepare.js';
import { Progress } from './progress.js';
import { signInLink } from './sign-in-link.js';
import { chooseInstance } from './slots.js';
import { summary } from './summary.js';
import { retrying, startupDeadline, type WaitContext } from './wait.js';

const interruptedExitCode = 130;

export const up: Verb = {
  name: 'up',
  named: true,
  description: 'Start a highly available cluster on this machine and run an example on it',
  options: addUpOptions,
  async run(_, given) {
    requireLinux();
    const state = new StateDir(String(given['stateDir']));
    const options = readUpOptions(given, await chooseInstance(given['name']?.toString(), state.load()?.cluster.instance));
    const progress = new Progress(systemClock);
    let saved = await runningCluster(state);
    if (saved === undefined) {
      saved = await startCluster(options, state, progress);
      if (saved === undefined) return interruptedExitCode;
    } else {
      if (options.disabledAddons !== undefined && options.disabledAddons.join() !== (saved.cluster.disabledAddons ?? []).join())
        throw new ConfigError('--disable: the cluster is running with other add-ons; run "flotilla down" first');
      const finished = isMachine(saved) || existsSync(state.upFinished);
      console.log(finished ? 'The cluster is already up.' : 'The cluster is already up; finishing its setup.');
      if (!finished) await finishSetup(options, state, saved, progress, new AbortController().signal);
    }
    await printSummary(state, saved, options.bare);
    return 0;
  },
};

/** @returns undefined if no supervisor runs, after waiting for one that is shutting down */
async function runningCluster(state: StateDir): Promise<SavedCluster | undefined> {
  state.refuseLiveCopy();
  const responding = await new ControlClient(state).supervisor();
  if (responding === undefined && state.loadSupervisor() === undefined) return undefined;
  if (responding?.stopping === true) {
    console.log('The cluster is still shutting down; waiting for that first.');
    await stopCluster(state);
    return undefined;
  }
  const { origin } = state;
  if (responding === undefined && origin !== undefined)
    throw new ConfigError(`this cluster is still running under its previous path, ${origin.root}; run "flotilla down" first`);
  const saved = state.load();
  if (saved === undefined)
    throw new ConfigError(`a supervisor is running, but ${state.root} contains no cluster; run "flotilla down" first`);
  return saved;
}

/** @returns undefined after SIGINT or SIGTERM, which stop what was started */
async function startCluster(options: UpOptions, state: StateDir, progress: Progress): Promise<SavedCluster | undefined> {
  const interrupted = new AbortController();
  const interrupt = () => interrupted.abort(new Error('interrupted'));
  process.once('SIGINT', interrupt);
  process.once('SIGTERM', interrupt);
  try {
    checkWritable(state.root);
    const saved = await prepare(options, state, progress);
    await checkAddressesFree(saved.specs);
    await ensureOciRuntime(saved, (line) => progress.step(line));
    interrupted.signal.throwIfAborted();
    rmSync(state.upFinished, { force: true });
    spawnSupervisor(state);
    await finishSetup(options, state, saved, progress, interrupted.signal);
    return saved;
  } catch (error) {
    if (!interrupted.signal.aborted) throw error;
    console.log('Interrupted: stopping what was started …');
    await stopCluster(state);
    return undefined;
  }
}

/** Everything that follows the start of the supervisor. Each step can be repeated. */
async function finishSetup(
  options: UpOptions,
  state: StateDir,
  { cluster, specs }: SavedCluster,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  const context: WaitContext = {
    state,
    control: new ControlClient(state),
    deadline: startupDeadline(options.timeoutMs),
    signal,
  };
  const client = await bringUp(context, cluster, progress);
  try {
    await retrying('the add-ons to be applied', context, () => applyAddons(client, cluster, state.pki));
    await nodesReady(context, client, cluster, progress);
    if (!options.bare) await runExample(context, client, cluster, progress);
    if (specs.some(({ component }) => component === 'dashboard')) await pageReady(context);
  } finally {
    await client.close();
  }
  writeFileSync(state.upFinished, '');
}

async function printSummary(state: StateDir, { cluster, specs }: SavedCluster, bare: boolean): Promise<void> {
  const client = await openCluster({ stateDir: state.root });
  const link = await signInLink(client, specs).finally(() => client.close());
  console.log(`\n${summary(state, cluster, link, bare)}`);
  await printWarnings(state, console.log);
  const advice = endsAtLogout();
  if (advice !== undefined) console.log(`\n${advice}`);
}
