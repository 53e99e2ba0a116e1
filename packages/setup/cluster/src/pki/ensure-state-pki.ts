import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '@flotilla/base';
import { pathExists } from '@flotilla/system';
import { withKeysLock } from '../process-lock.js';
import type { StateDir } from '../state-dir.js';
import type { Cluster } from '../topology/cluster.js';
import { adminKubeconfigName } from '../topology/credential-names.js';
import { ensureClusterPki } from './cluster-pki.js';
import { kubeconfigValues } from './kubeconfig.js';
import { editKubeconfigFile, readKubeconfigFile, withEntries, withoutContext } from './kubeconfig-file.js';
import { refreshMergedContexts } from './merged-contexts.js';
import { ensureStateSecrets } from './shared-secrets.js';
import { completeKeyPairs } from './write-private.js';

/**
 * Runs `ensureClusterPki` in a state directory, and updates the administrator's entries in its kubeconfig and in those that
 * they were merged into.
 */
export async function ensureStatePki(state: StateDir, cluster: Cluster, nowMs: number, all = false): Promise<number> {
  return withKeysLock(state, () => writeStatePki(state, cluster, nowMs, all));
}

async function writeStatePki(state: StateDir, cluster: Cluster, nowMs: number, all: boolean): Promise<number> {
  ensureStateSecrets(state);
  completeKeyPairs(state.pki);

  const source = join(state.pki, adminKubeconfigName(cluster));
  const formerContext = pathExists(source) ? kubeconfigValues(readFileSync(source, 'utf8')).context : '';
  const written = await ensureClusterPki(state.pki, cluster, nowMs, all);

  const own = readKubeconfigFile(source);
  const isRenamed = formerContext !== '' && formerContext !== own['current-context'];
  setAsideIfDamaged(state.kubeconfig);
  await editKubeconfigFile(state.kubeconfig, (file) => withEntries(isRenamed ? withoutContext(file, formerContext) : file, own));
  await refreshMergedContexts(state, source);
  return written;
}

function setAsideIfDamaged(path: string): void {
  try {
    readKubeconfigFile(path);
  } catch (error) {
    renameSync(path, `${path}.damaged`);
    process.stderr.write(`Warning: ${errorMessage(error)}; moved it to ${path}.damaged\n`);
  }
}

export { ensureClusterPki, ensureStoreHostPki } from './cluster-pki.js';
export { createNextKeys } from './next-keys.js';
