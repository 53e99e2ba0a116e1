/** Kubeconfigs that other tools write too. Flotilla changes only its own entries in them. */

import { chownSync, closeSync, mkdirSync, openSync, realpathSync, rmSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { ConfigError, errorMessage, ignoreCodes } from '@flotilla/base';
import { inlinePem, type KubeconfigFile, kubeconfigEntry, kubeconfigFileOf } from '@flotilla/client';
import { pathExists, readLimited, writeFileAtomic } from '@flotilla/system';
import { parseConfig, stringifyYaml } from '@flotilla/yaml';

/** kubectl holds its lock for one write, so a lock that lasts longer than this was left by a killed process. */
const lockWaitMs = 3_000;
const lockPollMs = 50;

/** @throws Error */
export function parseKubeconfig(source: string | Uint8Array): KubeconfigFile {
  return kubeconfigFileOf(parseConfig(source, { allowsDuplicates: true }) ?? {});
}

/**
 * @returns an empty kubeconfig if the file is missing or empty
 * @throws ConfigError
 */
export function readKubeconfigFile(path: string): KubeconfigFile {
  try {
    return parseKubeconfig(pathExists(path) ? readLimited(path) : '');
  } catch (error) {
    throw new ConfigError(`cannot read the kubeconfig ${path}: ${errorMessage(error)}`);
  }
}

/** Changes a kubeconfig under kubectl's lock. A symlink, the mode and the owner stay, and an unchanged file is not written. */
export async function editKubeconfigFile(path: string, change: (file: KubeconfigFile) => KubeconfigFile): Promise<void> {
  const before = readKubeconfigFile(path);
  if (isDeepStrictEqual(change(before), before)) return;

  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const unlock = await lock(`${path}.lock`);
  try {
    const target = pathExists(path) ? realpathSync(path) : path;
    const existing = statSync(target, { throwIfNoEntry: false });
    const { uid, gid } = existing ?? statSync(dirname(target));
    const text = stringifyYaml(change(readKubeconfigFile(target)), { sortKeys: false });
    writeFileAtomic(target, text, { mode: (existing?.mode ?? 0o600) & 0o777 });
    // Under sudo, and in Docker Compose, root writes a user's file.
    if (process.getuid?.() === 0 && uid !== 0) chownSync(target, uid, gid);
  } finally {
    unlock();
  }
}

/** Returns a function that releases the lock. After `lockWaitMs`, it returns without the lock, and that function does nothing. */
async function lock(path: string): Promise<() => void> {
  for (let waitedMs = 0; waitedMs < lockWaitMs; waitedMs += lockPollMs) {
    try {
      closeSync(openSync(path, 'wx', 0o600));
      return () => rmSync(path, { force: true });
    } catch (error) {
      ignoreCodes('EEXIST')(error);
      await setTimeout(lockPollMs);
    }
  }
  return () => {};
}

/** Adds or replaces the entries of `own`. A context keeps its other fields, such as its namespace. */
export function withEntries(file: KubeconfigFile, own: KubeconfigFile): KubeconfigFile {
  const merge = <T extends { readonly name: string }>(
    all: readonly T[],
    added: readonly T[],
    combine = (_: T, one: T) => one,
  ) => [
    ...all.map((entry) => added.filter(({ name }) => name === entry.name).reduce(combine, entry)),
    ...added.filter((entry) => !all.some(({ name }) => name === entry.name)),
  ];
  return {
    ...file,
    clusters: merge(file.clusters, own.clusters),
    users: merge(file.users, own.users),
    contexts: merge(file.contexts, own.contexts, (old, added) => ({ ...added, context: { ...old.context, ...added.context } })),
    'current-context': file['current-context'] || (own['current-context'] ?? ''),
  };
}

/** Removes a context, and its cluster and user unless another context has them. */
export function withoutContext(file: KubeconfigFile, name: string): KubeconfigFile {
  const removed = kubeconfigEntry(file, 'context', name);
  const contexts = file.contexts.filter((entry) => entry.name !== name);
  const stays = (field: 'cluster' | 'user') => (entry: { readonly name: string }) =>
    entry.name !== removed?.[field] || contexts.some(({ context }) => context?.[field] === entry.name);
  return {
    ...file,
    clusters: file.clusters.filter(stays('cluster')),
    users: file.users.filter(stays('user')),
    contexts,
    ...(file['current-context'] === name && { 'current-context': '' }),
  };
}

export interface ClusterEntry {
  readonly server: string;
  /** PEM, or empty. */
  readonly ca: string;
}

/** @param path of the file, to which the path of a CA is relative */
export function clusterEntry(file: KubeconfigFile, name: unknown, path: string): ClusterEntry | undefined {
  const cluster = kubeconfigEntry(file, 'cluster', name);
  if (cluster === undefined) return undefined;

  const caFile = resolve(dirname(path), String(cluster['certificate-authority'] ?? ''));
  const data = inlinePem(cluster, 'certificate-authority');
  const isFile = data === '' && statSync(caFile, { throwIfNoEntry: false })?.isFile() === true;
  return { server: String(cluster['server'] ?? ''), ca: isFile ? readLimited(caFile).toString() : data };
}

export function clusterOfContext(file: KubeconfigFile, name: unknown, path: string): ClusterEntry | undefined {
  return clusterEntry(file, kubeconfigEntry(file, 'context', name)?.['cluster'], path);
}
