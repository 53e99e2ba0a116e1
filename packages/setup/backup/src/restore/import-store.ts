import { rmSync } from 'node:fs';
import { jsonText, type PersistentVolume, type Pod } from '@flotilla/api';
import { ConfigError, defined } from '@flotilla/base';
import { backupFiles } from '@flotilla/cluster';
import type { ControlPlane } from '../access/control-plane.js';
import { decodeEntry, type Entry, type SavedEntry } from '../access/registry.js';
import type { Manifest } from '../archive/format.js';
import { readJsonLines } from '../archive/json-lines.js';
import { importBatch } from '../limits.js';
import { pendingVolume } from './placement.js';
import { isFinished, isRecreated, unscheduled } from './pods.js';
import { checkPreparedRestore, loadPlan } from './prepare-restore.js';

/** Store keys that describe the old cluster's machines. They are not restored, because the new machines write their own. */
const machineKeys = [
  /^(?:minions|csinodes|volumeattachments)\//,
  /^leases\/(?:kube-node-lease|kube-system)\//,
  /^(?:configmaps\/kube-system\/kubeadm-config|configmaps\/kube-public\/cluster-info|secrets\/kube-system\/kubeadm-certs)$/,
];

/**
 * Writes a prepared backup into an empty store. The version of a progress key counts the batches,
 * so each is applied once, even if the import is interrupted or several control planes run it.
 */
export async function importStore({ state, saved, registry }: Pick<ControlPlane, 'state' | 'saved' | 'registry'>): Promise<void> {
  checkPreparedRestore(state, saved);
  const { manifest, digest } = defined(loadPlan(state), 'the prepared backup');
  const { storeToImport } = backupFiles(state);
  const progressKey = Buffer.from(`flotilla-restore/${digest}${registry.fullKey('')}`);
  const isEmpty = (await registry.status()).count === 0;
  const hasBegun = (await registry.store.range({ key: progressKey })).kvs.length > 0;
  if (!isEmpty && !hasBegun) throw new ConfigError('the store already contains a cluster; restore into an empty store');
  let version = 0;
  for await (const batch of batchesOf(storeToImport, manifest)) {
    const puts = batch.map(({ key, value }) => ({ put: { key: registry.fullKey(key), value } }));
    await registry.store.txn({
      compare: [{ key: progressKey, result: 'equal', target: { version: version++ } }],
      success: [...puts, { put: { key: progressKey, value: Buffer.alloc(0) } }],
      failure: [],
    });
  }
  if ((await registry.status()).count === 0)
    throw new ConfigError(`the store was emptied after an earlier restore; also delete its key ${progressKey}`);
  rmSync(storeToImport);
}

async function* batchesOf(path: string, manifest: Manifest): AsyncGenerator<readonly Entry[]> {
  const volumeKeys = new Set(manifest.volumes.map(({ name }) => `persistentvolumes/${name}`));
  let batch: Entry[] = [];
  let bytes = 0;
  for await (const { key, base64 } of readJsonLines<SavedEntry>(path)) {
    const value = restoredValue({ key, value: Buffer.from(base64, 'base64') }, volumeKeys);
    if (value === undefined) continue;
    if (batch.length === importBatch.keys || bytes + value.length > importBatch.bytes) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push({ key, value });
    bytes += value.length;
  }
  yield batch;
}

/** @returns undefined for an entry that the new cluster must not have */
function restoredValue(entry: Entry, volumeKeys: ReadonlySet<string>): Buffer | undefined {
  if (machineKeys.some((pattern) => pattern.test(entry.key))) return undefined;
  if (volumeKeys.has(entry.key))
    return Buffer.from(jsonText(pendingVolume(decodeEntry<PersistentVolume>(entry), 'Waiting for its turn.')));
  if (!entry.key.startsWith('pods/')) return entry.value;
  const pod = decodeEntry<Pod>(entry);
  if (isFinished(pod)) return entry.value; // Keep a finished pod, because its Job may not have counted it yet.
  if (isRecreated(pod) || pod.metadata.deletionTimestamp !== undefined) return undefined;
  return Buffer.from(jsonText(unscheduled(pod)));
}
