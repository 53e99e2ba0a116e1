import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StateDir } from '../state-dir.js';
import type { Cluster } from '../topology/cluster.js';
import { kubeconfigNames } from '../topology/credential-names.js';
import { ensureClusterPki } from './cluster-pki.js';
import { writePrivate } from './write-private.js';

/** `ensureClusterPki` for a cluster with a folder of its own, where the administrator finds his kubeconfig. */
export async function ensureStatePki(state: StateDir, cluster: Cluster, nowMs: number, all = false): Promise<number> {
  const written = await ensureClusterPki(state.pki, cluster, nowMs, all);
  const kubeconfig = cluster.adminUrl === undefined ? kubeconfigNames.admin : kubeconfigNames.adminExternal;
  writePrivate(state.kubeconfig, readFileSync(join(state.pki, kubeconfig), 'utf8'));
  return written;
}

export { ensureClusterPki, ensureStoreHostPki } from './cluster-pki.js';
