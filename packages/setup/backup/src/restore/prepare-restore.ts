import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigError } from '@flotilla/base';
import { backupFiles, keepsCidrs, type SavedCluster, type StateDir, writePrivate } from '@flotilla/cluster';
import { encryptionConfigOf } from '../access/control-plane.js';
import { encryptionConfigName, writeKeys } from '../access/keys.js';
import type { SavedEntry } from '../access/registry.js';
import { type Contents, sections } from '../archive/format.js';
import { readJsonLines } from '../archive/json-lines.js';
import { readArchive } from '../archive/read-archive.js';
import { renameDurably, sync, withTemporary } from '../locations/files.js';
import { credentialText, isCredential } from './access.js';
import { parseNodeMap } from './placement.js';

export interface RestorePlan extends Contents {
  readonly nodeMap: readonly (readonly [from: string, to: string])[];
}

const planName = 'plan.json';

export function loadPlan(state: StateDir): RestorePlan | undefined {
  const path = join(backupFiles(state).restore, planName);
  // The plans of older releases have no notes.
  return existsSync(path) ? { notes: [], ...JSON.parse(readFileSync(path, 'utf8')) } : undefined;
}

export function savePlan(directory: string, plan: RestorePlan): void {
  writePrivate(join(directory, planName), JSON.stringify(plan));
}

/**
 * Verifies a backup and unpacks it into an empty state directory. The supervisor restores it when
 * the cluster first starts.
 * @param nodePairs the values of `--node`
 * @param others the state directories of control planes that start at the same time. They get the store too,
 * so that their API servers wait for its import.
 */
export async function prepareRestore(
  state: StateDir,
  source: AsyncIterable<Buffer>,
  nodePairs: readonly string[],
  others: readonly StateDir[] = [],
): Promise<Contents> {
  for (const one of [state, ...others]) {
    if (one.load() !== undefined || (existsSync(one.data) && readdirSync(one.data).length > 0))
      throw new ConfigError(
        `${one.root} already contains a cluster; pass --namespace to restore into it, use another --state-dir, or delete it with "flotilla down --wipe", "flotilla reset" or "docker compose down --volumes"`,
      );
  }
  return staged(state, async (directory) => {
    const contents = await readArchive(source, {
      directory,
      select(manifest) {
        parseNodeMap(nodePairs, manifest);
        return [sections.keys, sections.store, ...manifest.volumes.map(({ section }) => section)];
      },
    });
    const plan = { ...contents, nodeMap: [...parseNodeMap(nodePairs, contents.manifest)] };
    savePlan(directory, plan);
    writeKeys(state.pki, JSON.parse(readFileSync(join(directory, sections.keys), 'utf8')));
    rmSync(join(directory, sections.keys));
    for (const other of others) {
      await staged(other, async (copy) => {
        copyFileSync(join(directory, sections.store), join(copy, sections.store));
        await sync(join(copy, sections.store));
        savePlan(copy, plan);
      });
    }
    return contents;
  });
}

/** The users and join tokens of a prepared backup, each as `user NAME` or `join token ID`. */
export async function preparedCredentials(state: StateDir): Promise<readonly string[]> {
  const names: string[] = [];
  for await (const { key } of readJsonLines<SavedEntry>(backupFiles(state).storeToImport))
    if (isCredential(key)) names.push(credentialText(key));
  return names;
}

/** Fills a temporary directory, which then becomes the state directory's prepared backup. */
function staged<T>(state: StateDir, fill: (directory: string) => Promise<T>): Promise<T> {
  const { restore } = backupFiles(state);
  const directory = `${restore}.partial`;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  return withTemporary(directory, async () => {
    const result = await fill(directory);
    rmSync(restore, { recursive: true, force: true });
    await renameDurably(directory, restore);
    return result;
  });
}

/** @throws ConfigError if the state directory has a prepared backup that this cluster cannot run */
export function checkPreparedRestore(state: StateDir, wanted: Pick<SavedCluster, 'cluster' | 'specs'>): void {
  const manifest = loadPlan(state)?.manifest;
  if (manifest === undefined) return;
  if (!keepsCidrs(manifest.serviceCidr, wanted.cluster.serviceCidr))
    throw new ConfigError(
      `the Services of the restored backup are in ${manifest.serviceCidr}; pass that range as --service-cidr to "init", or --service-cluster-ip-range to "up"`,
    );
  if (manifest.encryptedAtRest && encryptionConfigOf(wanted) === undefined)
    throw new ConfigError(
      `the restored backup uses encryption at rest; give the API server --encryption-provider-config=${join(state.pki, encryptionConfigName)}`,
    );
}

export function hasPreparedRestore(state: StateDir): boolean {
  return loadPlan(state) !== undefined;
}

/** @throws ConfigError if the state directory has a prepared backup */
export function refusePreparedRestore(state: StateDir): void {
  if (loadPlan(state) !== undefined)
    throw new ConfigError(
      `${state.root} contains a restored backup; start it with "flotilla init", or run "flotilla reset" before joining`,
    );
}
