import { randomUUID } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { type Node, type Persisted, type PersistentVolume, resourceTypes } from '@flotilla/api';
import { ConfigError, defined, errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import type { ControlPlane } from '../access/control-plane.js';
import { isReady, volumeTitle } from '../access/nodes.js';
import { type Contents, type SavedVolume, sections } from '../archive/format.js';
import { readJsonLines } from '../archive/json-lines.js';
import { readArchive } from '../archive/read-archive.js';
import { withTemporary } from '../locations/files.js';
import type { Reporter } from '../reporter.js';
import { createObjects, type Item, lookUp } from './create-objects.js';
import { isKind, objectsToRestore, withNewIdentity } from './namespace-objects.js';
import { assignNodes, parseNodeMap, placedVolume } from './placement.js';
import { uploadVolume } from './upload-volume.js';

interface Options {
  readonly namespace: string;
  /** The `OLD=NEW` values of `--node`, which send an old node's volumes to a new node. */
  readonly nodePairs: readonly string[];
  readonly reporter: Reporter;
}

interface Restore extends Options, Contents {
  readonly client: ApiClient;
  /** The directory of the extracted archive sections. */
  readonly directory: string;
}

/** On a restored PersistentVolume: the checksum of its archive. */
const sourceAnnotation = 'backup.flotilla.local/restored-from';

/**
 * Creates a namespace's missing objects and volumes in a running cluster. Existing ones are never
 * changed, so a failed restore can be repeated.
 */
export function restoreNamespace(
  { state, client }: ControlPlane,
  source: AsyncIterable<Buffer>,
  options: Options,
): Promise<void> {
  const { namespace, nodePairs } = options;
  // Extract into the state directory, because /tmp may be backed by memory.
  const directory = mkdtempSync(join(state.root, 'restore-namespace-'));
  return withTemporary(directory, async () => {
    const contents = await readArchive(source, {
      directory,
      select(manifest) {
        parseNodeMap(nodePairs, manifest);
        if (!manifest.namespaces.includes(namespace))
          throw new ConfigError(`the backup has no namespace "${namespace}"; it has ${manifest.namespaces.join(', ')}`);
        return [
          sections.objects,
          ...manifest.volumes.filter(({ claim }) => claim?.namespace === namespace).map(({ section }) => section),
        ];
      },
    });
    await restoreExtracted({ ...options, ...contents, client, directory });
  });
}

async function restoreExtracted(restore: Restore): Promise<void> {
  const { client, directory, namespace, reporter } = restore;
  const objects: Persisted[] = [];
  const savedVolumes = new Map<string, PersistentVolume>();
  for await (const object of readJsonLines<Persisted>(join(directory, sections.objects))) {
    const { kind, metadata } = object;
    if (metadata.namespace === undefined && kind === 'PersistentVolume')
      savedVolumes.set(metadata.name, object as PersistentVolume);
    else if ((metadata.namespace ?? metadata.name) === namespace) objects.push(object);
  }
  const items = await lookUp(client, objectsToRestore(objects));
  const newNames = new Map<string, string>();
  for (const { volume, node } of await chooseNodes(restore, volumesToRestore(restore, items)))
    newNames.set(volume.name, await createVolume(restore, volume, defined(savedVolumes.get(volume.name), volume.name), node));
  const rebound = items.map((item) => {
    const { saved } = item;
    if (!isKind(saved, 'v1/PersistentVolumeClaim')) return item;
    const volumeName = newNames.get(saved.spec.volumeName ?? '');
    return volumeName === undefined ? item : { ...item, saved: { ...saved, spec: { ...saved.spec, volumeName } } };
  });
  const rejections = await createObjects(rebound, reporter);
  if (rejections.length > 0)
    throw new ConfigError(`the restore is incomplete; correct these errors and run it again:\n  ${rejections.join('\n  ')}`);
  const kept = items.filter(({ existing }) => existing !== undefined).length;
  reporter.step(`Restored namespace ${namespace}: ${items.length - kept} objects created, ${kept} existing ones left unchanged`);
}

function volumesToRestore({ manifest, namespace, reporter }: Restore, items: readonly Item[]): readonly SavedVolume[] {
  return items.flatMap(({ saved, existing }) => {
    if (!isKind(saved, 'v1/PersistentVolumeClaim') || !saved.spec.volumeName) return [];
    const { metadata, spec } = saved;
    const volume = manifest.volumes.find(
      ({ name, claim }) => name === spec.volumeName && claim?.namespace === namespace && claim.name === metadata.name,
    );
    if (existing !== undefined)
      reporter.warn(`claim ${metadata.name} exists and keeps its current data; delete it first to restore it`);
    else if (volume === undefined)
      reporter.warn(`the backup has no data for claim ${metadata.name}, which waits for volume ${spec.volumeName}`);
    else return [volume];
    return [];
  });
}

async function chooseNodes({ client, manifest, nodePairs }: Restore, volumes: readonly SavedVolume[]) {
  const nodes = (await client.resource(resourceTypes.nodes).list()).items.filter(isReady);
  const nodeMap = assignNodes({ nodes: manifest.nodes, volumes }, parseNodeMap(nodePairs, manifest), nodes, true);
  return volumes.map((volume) => {
    const node = nodes.find(({ metadata }) => metadata.name === nodeMap.get(volume.node));
    if (node === undefined)
      throw new ConfigError(`volume ${volumeTitle(volume)} has no ready node; choose one with --node ${volume.node}=NODE`);
    return { volume, node };
  });
}

/** @returns the new volume's name, which differs because the old volume may have been retained */
async function createVolume(
  restore: Restore,
  volume: SavedVolume,
  saved: PersistentVolume,
  node: Persisted<Node>,
): Promise<string> {
  const { client, directory, index, reporter } = restore;
  const { sha256 } = defined(index[volume.section], volume.section);
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', ...volume.claim };
  const volumes = client.resource(resourceTypes.persistentVolumes);
  const ofEarlierAttempt = (await volumes.list()).items.find(({ metadata, spec }) => {
    const { namespace, name, uid } = spec?.claimRef ?? {};
    return (
      metadata.annotations?.[sourceAnnotation] === sha256 && !uid && namespace === claimRef.namespace && name === claimRef.name
    );
  });
  if (ofEarlierAttempt !== undefined) return ofEarlierAttempt.metadata.name;
  const name = `pvc-${randomUUID()}`;
  const title = `volume ${volumeTitle(volume)} to ${node.metadata.name}`;
  const upload = { node: node.metadata.name, name, file: join(directory, volume.section), sha256 };
  const path = await uploadVolume(client, upload, reporter).catch((error: unknown) => {
    throw new ConfigError(`failed to copy ${title}: ${errorMessage(error)}`);
  });
  const { metadata, spec, ...type } = placedVolume(withNewIdentity(saved), node, path);
  const annotations = { ...metadata.annotations, [sourceAnnotation]: sha256 };
  await volumes.create({ ...type, metadata: { ...metadata, name, annotations }, spec: { ...spec, claimRef } });
  reporter.step(`Restored ${title}`);
  return name;
}
