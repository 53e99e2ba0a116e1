import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import {
  adminUrl,
  type ClusterEntry,
  certificateNames,
  clusterOfContext,
  defaultStateDir,
  isSameCa,
  readKubeconfigFile,
  type SavedCluster,
  StateDir,
} from '@flotilla/cluster';

/** A cluster that has a state directory on this machine. */
export interface KnownCluster extends ClusterEntry {
  readonly state: StateDir;
  readonly saved: SavedCluster;
}

export interface KubeContext extends ClusterEntry {
  /** The kubeconfig that defines it. */
  readonly path: string;
  readonly name: string;
}

/** The state directories of `up --name`. */
export function namedStateDirs(): readonly string[] {
  const parent = dirname(defaultStateDir);
  const names = existsSync(parent) ? readdirSync(parent) : [];
  return names.filter((name) => name.startsWith(`${basename(defaultStateDir)}-`)).map((name) => join(parent, name));
}

/** @returns undefined if the directory has no cluster, or one that is damaged or another user's */
export function knownCluster(root: string): KnownCluster | undefined {
  return attempt(() => {
    const state = new StateDir(root);
    const saved = state.load();
    return (
      saved && {
        state,
        saved,
        server: adminUrl(saved.cluster),
        ca: readFileSync(join(state.pki, `${certificateNames.ca}.crt`), 'utf8'),
      }
    );
  });
}

/** The clusters in these directories, and the default and named ones. */
export function knownClusters(roots: readonly string[]): readonly KnownCluster[] {
  const all = new Set([...roots, defaultStateDir, ...namedStateDirs()].map((root) => resolve(root)));
  return [...all].flatMap((root) => knownCluster(root) ?? []);
}

/** Finds a context's cluster. A copy of a state directory has its original's CA, and another address. */
export function clusterOf(context: ClusterEntry, clusters: readonly KnownCluster[]): KnownCluster | undefined {
  const sameCa = clusters.filter(({ ca }) => isSameCa(ca, context.ca));
  return sameCa.find(({ server }) => server === context.server) ?? sameCa[0];
}

/**
 * Reads a list of kubeconfigs as kubectl does: the first to set the current context or to define a name wins. It skips
 * those that cannot be read, and pipes, which a client still has to read.
 */
export function readContexts(paths: string): { readonly all: readonly KubeContext[]; readonly current: KubeContext | undefined } {
  const files = paths
    .split(delimiter)
    .flatMap(
      (path) => attempt(() => (statSync(path).isFile() ? { path: resolve(path), file: readKubeconfigFile(path) } : [])) ?? [],
    );
  const all = files.flatMap(({ path, file }) =>
    file.contexts.map(({ name }) => ({ server: '', ca: '', ...attempt(() => clusterOfContext(file, name, path)), path, name })),
  );
  const current = files.map(({ file }) => file['current-context']).find(Boolean);
  return { all, current: all.find(({ name }) => name === current) };
}

/** The command that uses a directory or file reports what is wrong with it. One that is not used must not stop a command. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
