import { silentLogger } from '@flotilla/base';
import { ApiClient, loadKubeconfig } from '@flotilla/client';
import { systemClock, systemRandom } from '@flotilla/process';
import type { Command } from 'commander';
import { StateDir } from './state-dir.js';
import { apiUrl } from './topology/cluster.js';
import type { VerbOptions } from './verbs/verb.js';

/** The flag of every verb that talks to the API. */
export function addKubeconfigFlag(command: Command): void {
  command.option('--kubeconfig <file>', "kubeconfig file (default: the state directory's, then $KUBECONFIG)");
}

/** A client of the cluster that the verb's flags name. */
export async function openCluster(options: VerbOptions): Promise<ApiClient> {
  const state = new StateDir(String(options['stateDir']));
  const environment = process.env['KUBECONFIG'];
  const saved = state.load();
  const fallback = saved === undefined && environment !== undefined ? environment : state.kubeconfig;
  const connection = await loadKubeconfig(String(options['kubeconfig'] ?? fallback));
  // On a control plane, commands work while the cluster's endpoint is down.
  const own = options['kubeconfig'] === undefined && saved?.machine?.controlPlane === true ? [apiUrl(saved.cluster)] : [];
  return new ApiClient({
    connection: { ...connection, servers: [...new Set([...connection.servers, ...own])] },
    clock: systemClock,
    random: systemRandom,
    log: silentLogger,
    userAgent: 'flotilla/0.1.0',
  });
}
