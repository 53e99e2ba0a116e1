import { writeFileSync } from 'node:fs';
import { type Cluster, isMachine, localProcesses, namespaceProcesses, type SavedCluster, type StateDir } from '@flotilla/cluster';
import { ConfigError, systemClock } from '@flotilla/process';
import { Internet, namespacesProblem } from '@flotilla/supervisor';
import { changedFlags } from './changed-flags.js';
import type { UpOptions } from './options.js';
import type { Progress } from './progress.js';
import { prepareTracing } from './tracing.js';

/** Writes the certificates, kubeconfigs and topology. Existing valid certificates are kept. */
export async function prepare(options: UpOptions, state: StateDir, progress: Progress): Promise<SavedCluster> {
  const before = state.load();
  if (isMachine(before))
    throw new ConfigError(
      `${state.root} belongs to "flotilla init" or "join": this machine is part of a cluster; use another --state-dir, or run "flotilla reset" first`,
    );
  const { disabledAddons = before?.cluster.disabledAddons ?? [] } = options;
  const cluster = { ...(await chooseCluster(options, before)), ...(disabledAddons.length > 0 && { disabledAddons }) };
  // A new name, as for a copy that is to run beside its original, changes the published addresses and so the certificates.
  const renamed = before !== undefined && before.cluster.instance?.name !== cluster.instance?.name;
  const changed = before === undefined ? [] : changedFlags(before.cluster, cluster, renamed);
  if (changed.length > 0)
    throw new ConfigError(
      `${options.stateDir} contains a cluster with a different topology: it was created with ${changed.join(', ')}; ` +
        'use the same flags or another --state-dir, or delete it with "flotilla down --wipe"',
    );
  for (const warning of options.ignoredFlags[cluster.bridge === undefined ? 'loopback' : 'namespaces'])
    console.error(`Warning: ${warning}`);
  const { ensureStatePki } = await import('@flotilla/cluster/generate-pki');
  const saved = { cluster, specs: processesOf(cluster, options, state) };
  const written = await ensureStatePki(state, cluster, systemClock.wallMs(), renamed);
  state.save(saved);
  if (cluster.bridge !== undefined) writeFileSync(state.resolvConf, Internet.resolvConf);
  progress.step(before === undefined ? `new cluster in ${state.root}` : `cluster found in ${state.root}`);
  if (written > 0) progress.step(`CA, certificates and kubeconfigs created (${written} files)`);
  return saved;
}

/**
 * A cluster keeps its original kind of hosts. A new one uses namespaces if the machine allows them.
 */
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
