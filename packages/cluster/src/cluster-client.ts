import { existsSync } from 'node:fs';
import { ConfigError, silentLogger } from '@flotilla/base';
import { ApiClient, loadKubeconfig } from '@flotilla/client';
import { systemClock, systemRandom } from '@flotilla/process';
import { StateDir } from './state-dir.js';
import { apiUrl } from './topology/cluster.js';

/** Opens a client for the cluster that the parsed flags `stateDir` and `kubeconfig` select. */
export async function openCluster(options: Readonly<Record<string, unknown>>): Promise<ApiClient> {
  const state = new StateDir(String(options['stateDir']));
  const environment = process.env['KUBECONFIG'];
  const saved = state.load();
  const fallback = saved === undefined && environment !== undefined ? environment : state.kubeconfig;
  if (options['kubeconfig'] === undefined && fallback === state.kubeconfig && !existsSync(fallback))
    throw new ConfigError(
      saved === undefined
        ? `no cluster in ${state.root}; create one with "flotilla up" or "flotilla init", or pass --kubeconfig`
        : `${fallback} does not exist; run this command on a control plane, or pass --kubeconfig`,
    );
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
