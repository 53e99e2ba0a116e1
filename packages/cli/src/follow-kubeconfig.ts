import { dirname } from 'node:path';
import { hasAdminKubeconfig, isFlotillaCa, isMachine, shellQuote } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { clusterOf, type KubeContext, knownCluster, knownClusters, readContexts } from './known-clusters.js';

/** What a command needs of its cluster: the API, the state directory, or that to stop the cluster or replace its data. */
export type ClusterUse = 'api' | 'state' | 'destructive';

/** The flags that `KUBECONFIG` stands for, and what to tell the user. */
export interface Followed {
  readonly stateDir?: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly notice?: string;
}

/**
 * Reconciles `KUBECONFIG` with the state directory, for a command whose flags select no cluster. It is followed only to a
 * Flotilla cluster on this machine, so that no script starts to act on production.
 * @throws ConfigError if a destructive command could mean either of two clusters
 */
export function followKubeconfig(paths: string, stateDir: string, use: ClusterUse): Followed {
  const { current } = readContexts(paths);
  if (current === undefined) return {};
  const own = knownCluster(stateDir);
  const named = clusterOf(current, knownClusters([stateDir, dirname(current.path)]));
  // A copy of the kubeconfig may be older than the CA.
  const isAtOwnAddress = named === undefined && current.server === own?.server && own.state.loadSupervisor() !== undefined;
  if (own !== undefined && (named?.state.root === own.state.root || isAtOwnAddress)) return {};
  const selects = `KUBECONFIG selects the context "${current.name}"`;
  const viaFile = { kubeconfig: current.path, context: current.name };
  const fallsBack = use === 'api' && (own === undefined || !hasAdminKubeconfig(own.saved));
  // Each command then decides for itself whether it falls back to KUBECONFIG.
  if (fallsBack && named === undefined && !isLocalFlotilla(current)) return {};
  if (named !== undefined && use === 'destructive' && own !== undefined) {
    const [first, second] = [own, named].map(({ state }) => `--state-dir ${shellQuote(state.root)}`);
    throw new ConfigError(`${selects}, of another cluster than the state directory's; choose one with ${first} or ${second}`);
  }
  const notice = own && `Using the context "${current.name}" of KUBECONFIG, not the cluster in ${stateDir}.`;
  if (named !== undefined && use !== 'destructive' && (own === undefined || !isMachine(named.saved))) {
    const needsFile = use === 'api' && current.path !== named.state.kubeconfig;
    return { stateDir: named.state.root, ...(needsFile && viaFile), ...(notice && { notice }) };
  }
  if (use === 'api' && named === undefined && isLocalFlotilla(current)) return { ...viaFile, ...(notice && { notice }) };
  if (own === undefined && named === undefined) return {};
  const advice = use === 'api' ? '; for that context, pass --kubeconfig' : '';
  return { notice: `Warning: ${selects}, but this command acts on the cluster in ${stateDir}${advice}` };
}

/**
 * Reconciles `--kubeconfig` with the state directory, from which commands take such things as the dashboard's address.
 * @param isChosen whether a flag gave the state directory too
 */
export function followKubeconfigFlag(path: string, stateDir: string, isChosen: boolean): Followed {
  const { current } = readContexts(path);
  const own = knownCluster(stateDir);
  const named = current && clusterOf(current, knownClusters([stateDir, dirname(current.path)]));
  if (!isChosen) return named === undefined ? {} : { stateDir: named.state.root };
  if (own === undefined || current === undefined || named?.state.root === own.state.root) return {};
  return { notice: `Warning: --kubeconfig selects another cluster than the one in ${stateDir}, and takes precedence` };
}

function isLocalFlotilla({ server, ca }: KubeContext): boolean {
  return /^https:\/\/(localhost|127(\.\d+){3}|\[::1\])(:\d+)?\/?$/.test(server) && isFlotillaCa(ca);
}
