import { createHash } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { backupAnnotations, ignoreNotFound, matchesTerm, type PersistentVolume, resourceTypes } from '@flotilla/api';
import { ConfigError, errorMessage } from '@flotilla/base';
import type { ControlPlane } from './access/control-plane.js';
import { kubeletPath } from './access/nodes.js';
import { downloadVolumes } from './create/download-volumes.js';
import { holdsData } from './create/plan-volumes.js';
import type { Reporter } from './reporter.js';
import { placedVolume, withChanges } from './restore/placement.js';
import { uploadVolume } from './restore/upload-volume.js';

interface VolumeMove {
  readonly from: string;
  readonly to: string;
  readonly names: readonly string[];
}

/**
 * Copies `standard` volumes to another node, and then points their PersistentVolumes there. The old directories stay.
 * A repeated call skips the volumes that have moved.
 * @param stopUsers stops the pods that have the volumes; no new pod can mount them by then
 */
export async function moveVolumes(
  plane: ControlPlane,
  move: VolumeMove,
  stopUsers: () => Promise<void>,
  reporter: Reporter,
): Promise<void> {
  const { client, registry } = plane;
  const source = await client.resource(resourceTypes.nodes).get(move.from);
  const target = await client.resource(resourceTypes.nodes).get(move.to);
  const names = (await client.resource(resourceTypes.persistentVolumes).list()).items
    .filter((volume) => move.names.includes(volume.metadata.name) && holdsData(volume))
    .filter(({ spec }) => spec?.nodeAffinity?.required?.nodeSelectorTerms.some((term) => matchesTerm(term, source)))
    .map(({ metadata }) => metadata.name);
  const hold = async (reason: string | null) => {
    const metadata = { annotations: { [backupAnnotations.restorePending]: reason } };
    for (const name of names)
      await client.resource(resourceTypes.persistentVolumes).patch(name, { metadata }, { type: 'merge' }).catch(ignoreNotFound);
  };
  const copies = [];
  try {
    await hold(`"flotilla retire ${move.from}" on ${plane.host} is moving it to ${move.to}. If that has stopped, run it again.`);
    await stopUsers();
    for (const name of names) copies.push({ name, ...(await copyVolume(plane, move, name, reporter)) });
  } catch (error) {
    await hold(null);
    throw new ConfigError(
      `the volumes stay on ${move.from}: ${errorMessage(error)}; run the command again, or "kubectl uncordon ${move.from}" to run their pods there`,
    );
  }
  for (const { name, path, changes } of copies) {
    for (const change of changes) reporter.warn(`volume ${name}: ${change}`);
    // The API rejects changes to a PersistentVolume's path and node affinity.
    await registry.update<PersistentVolume>(`persistentvolumes/${name}`, (stored) =>
      withChanges(placedVolume(stored, target, path), changes),
    );
  }
}

/** The archive passes through a file, because the receiving kubelet needs its checksum first. */
async function copyVolume({ client, state }: ControlPlane, { from, to }: VolumeMove, name: string, reporter: Reporter) {
  const file = join(state.data, 'moving-volume.tar');
  const hash = createHash('sha256');
  let bytes = 0;
  async function* hashed(chunks: AsyncIterable<Buffer> | Iterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      hash.update(chunk);
      bytes += chunk.length;
      yield chunk;
    }
  }
  const add = async (_: string, chunks: AsyncIterable<Buffer> | Iterable<Buffer>) => {
    await writeFile(file, hashed(chunks), { mode: 0o600 });
    return { bytes, sha256: hash.copy().digest('hex') };
  };
  try {
    const group = { node: from, volumes: [{ name, node: from, section: name }] };
    for (const { kind, message } of await downloadVolumes(group, { client, archive: { add }, activity: () => bytes, reporter })) {
      if (kind !== 'warning') throw new Error(message);
      reporter.warn(message);
    }
    // An interrupted attempt may have left a copy, which no pod has used.
    await client.request({ method: 'DELETE', path: kubeletPath(to, 'localVolumes', name) });
    return await uploadVolume(client, { node: to, name, file, sha256: hash.digest('hex') }, reporter);
  } finally {
    await rm(file, { force: true });
  }
}
