import { join } from 'node:path';
import {
  type DiskSpace,
  isReady,
  type KubernetesObject,
  type Node,
  type Persisted,
  type PersistentVolume,
  type PersistentVolumeClaim,
  resourceTypes,
} from '@flotilla/api';
import { defined, errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import type { StateDir } from '@flotilla/cluster';
import { volumeTitle } from '../access/nodes.ts';
import { isStandardVolume } from '../access/standard-volumes.ts';
import type { Contents, SavedVolume } from '../archive/format.ts';
import type { Reporter } from '../reporter.ts';
import { ExtractedVolumes } from '../room/extracted-volumes.ts';
import { NoRoomError } from '../write-guard.ts';
import { displacedClaimError, isDisplacedBy } from './displaced-claims.ts';
import type { RestoreItem } from './live-objects.ts';
import { isKind, withNewIdentity } from './namespace-objects.ts';
import { assignNodes, errorsOfVolume, parseNodeMap, placedVolume, sourceAnnotation, withChanges } from './placement.ts';
import { isIncomplete, isRetainedFor, namesItsVolume, obstacleTo } from './retained-volumes.ts';
import { uploadVolume } from './upload-volume.ts';
import { releaseVolumeName, reserveVolumeName } from './volume-names.ts';

export interface ExtractedBackup extends Contents {
  readonly client: ApiClient;
  readonly state: Pick<StateDir, 'root'>;
  /** The directory of the extracted archive sections. */
  readonly directory: string;
  readonly nodePairs: readonly string[];
  /** Set for a copy, which keeps the data of an earlier backup. */
  readonly copy?: string | undefined;
  readonly reporter: Reporter;
  /** Makes a suggested command select this cluster. */
  readonly clusterFlag?: string;
}

type Claim = Persisted<PersistentVolumeClaim>;

/** The backup's data for a claim. */
interface DataPlan {
  readonly volume: SavedVolume;
  /** The name of the new PersistentVolume. */
  readonly name: string;
  /** The name of its directory on the node, or undefined if an earlier run has created the PersistentVolume. */
  readonly directory: string | undefined;
}

/**
 * Creates the volumes of the missing claims, under new names, because the old ones may have been retained. If
 * one fails, its claim is still created and waits, so that no controller creates an empty one, and a later
 * restore supplies the volume.
 * @param errors receives the failures
 * @returns the items, whose claims name the new volumes, and the claims that are to get their retained volumes instead
 */
export async function restoreClaimedVolumes(
  backup: ExtractedBackup,
  items: readonly RestoreItem[],
  savedVolumes: ReadonlyMap<string, PersistentVolume>,
  errors: string[],
): Promise<{ readonly items: readonly RestoreItem[]; readonly retained: readonly Claim[] }> {
  const { client, manifest, nodePairs } = backup;
  const present = (await client.resource(resourceTypes.persistentVolumes).list()).items;

  const plans = new Map<RestoreItem, DataPlan>();
  const retained: Claim[] = [];
  const toProvision = new Set<RestoreItem>();
  for (const item of items) {
    const { saved, existing } = item;
    if (!isKind(saved, 'v1/PersistentVolumeClaim') || !saved.spec.volumeName) continue;
    const plan = planFor(backup, saved, existing, present, savedVolumes.get(saved.spec.volumeName));
    if (plan === 'retained') retained.push(saved);
    else if (plan === 'displaced') errors.push(displacedClaimError(saved, items));
    else if (plan === 'new') toProvision.add(item);
    else if (plan !== undefined) plans.set(item, plan);
  }

  const toCreate = [...plans.values()].flatMap(({ directory, ...plan }) =>
    directory === undefined ? [] : { ...plan, directory },
  );

  const nodes = (await client.resource(resourceTypes.nodes).list()).items.filter(isReady);
  const volumes = toCreate.map(({ volume, directory }) => ({ ...volume, name: directory }));
  const extracted = new ExtractedVolumes(client, backup.directory);

  const chosen = parseNodeMap(nodePairs, manifest);
  const nodeNames = nodes.map(({ metadata }) => metadata.name);
  const isPlaced = volumes.every(({ node }) => chosen.has(node) || nodeNames.includes(node));
  const hasRoom = await extracted.survey(isPlaced ? [] : nodeNames, volumes);
  const nodeMap = assignNodes({ nodes: manifest.nodes, volumes }, chosen, nodes, true, hasRoom);

  for (const { volume, name, directory } of toCreate) {
    try {
      const node = nodes.find(({ metadata }) => metadata.name === nodeMap.get(volume.node));
      if (node === undefined) throw new Error(`it has no ready node with room; choose one with --node ${volume.node}=NODE`);
      await extracted.requireRoom(
        node.metadata.name,
        volumes.filter((other) => other.node === volume.node),
      );
      const size = await extracted.sizeOf(volume);
      await createVolume(
        backup,
        { ...volume, size },
        defined(savedVolumes.get(volume.name), volume.name),
        { name, directory },
        node,
      );
    } catch (error) {
      releaseVolumeName(backup.state, directory); // The waiting claim keeps it.
      const advice = error instanceof NoRoomError ? `, or choose another node with --node ${volume.node}=NODE` : '';
      errors.push(`volume ${volumeTitle(volume)}: ${errorMessage(error)}${advice}`);
    }
  }

  const renamed = items.map((item) => {
    const { saved } = item;
    const plan = plans.get(item);
    if (!isKind(saved, 'v1/PersistentVolumeClaim')) return item;
    const { volumeName: _, ...unbound } = saved.spec;
    if (toProvision.has(item)) return { ...item, saved: { ...saved, spec: unbound } };
    return plan === undefined ? item : { ...item, saved: { ...saved, spec: { ...unbound, volumeName: plan.name } } };
  });
  return { items: renamed, retained };
}

/** @returns the volume that a claim gets, if any. A `new` one comes from its storage class. */
function planFor(
  { manifest, index, digest, state, reporter, copy, clusterFlag = '' }: ExtractedBackup,
  saved: Claim,
  existing: Persisted | undefined,
  present: readonly Persisted<PersistentVolume>[],
  savedVolume: PersistentVolume | undefined,
): DataPlan | 'retained' | 'new' | 'displaced' | undefined {
  const { metadata, spec } = saved;
  const isOfClaim = (claim?: { readonly namespace?: string; readonly name?: string }) =>
    claim?.namespace === metadata.namespace && claim?.name === metadata.name;
  const data = manifest.volumes.find(({ name, claim }) => name === spec.volumeName && isOfClaim(claim));
  const volume = data?.isInPlace ? undefined : data;

  const awaited = existing && awaitedVolume(existing);
  const original = present.find((candidate) => candidate.metadata.name === spec.volumeName);
  const isRetained = original !== undefined && isRetainedFor(original, saved);

  // Restoring a backup is the documented repair of an incomplete volume, so the claim must not get that volume back instead.
  const replacesRetained = isRetained && volume !== undefined && isIncomplete(original);
  if (replacesRetained && awaited === spec.volumeName) {
    reporter.warn(
      `claim ${metadata.name} waits for volume ${awaited}, which is incomplete; for the backup's data, delete the claim and its workload, or to keep that volume, see "flotilla why"; then restore again`,
    );
    return undefined;
  }

  // The claim gets its retained volume if it already waits for that, if the backup has no data, or if its author chose the volume.
  if (isRetained && awaited === spec.volumeName) return 'retained';
  if (isRetained && existing === undefined && volume === undefined) return 'retained';
  if (isRetained && !replacesRetained && existing === undefined && namesItsVolume(saved)) {
    reporter.warn(
      `claim ${metadata.name} names volume ${spec.volumeName}, which still exists; for the backup's data instead, delete the claim and that PersistentVolume, and restore again`,
    );
    return 'retained';
  }

  if (data?.isInPlace) return existing === undefined && isProvisioned(savedVolume) && !namesItsVolume(saved) ? 'new' : undefined;

  const awaitsMissingVolume = awaited !== undefined && !present.some((candidate) => candidate.metadata.name === awaited);
  if (existing !== undefined && !awaitsMissingVolume) {
    if (volume !== undefined && isKind(existing, 'v1/PersistentVolumeClaim')) {
      const current = present.find((candidate) => candidate.metadata.name === existing.spec.volumeName);
      const sha256 = copy === undefined ? index[volume.section]?.sha256 : undefined;
      if (isDisplacedBy(existing, saved, current, sha256, savedVolume)) return 'displaced';
    }
    const deletion = `flotilla delete pvc ${metadata.name} -n ${metadata.namespace}${clusterFlag}`;
    const advice =
      volume === undefined
        ? 'the backup has none for it'
        : `to replace that with the backup's, delete the workloads that use it, run "${deletion}", and restore again`;
    reporter.warn(`claim ${metadata.name} exists and keeps its current data; ${advice}`);
    return undefined;
  }
  if (volume === undefined) {
    const obstacle = obstacleTo(awaited === undefined ? original : undefined, saved);
    if (obstacle !== undefined)
      reporter.warn(
        `the backup has no data for claim ${metadata.name}, which waits for volume ${awaited ?? spec.volumeName}: ${obstacle}`,
      );
    return undefined;
  }
  if (awaited !== undefined) return { volume, name: awaited, directory: awaited };

  const ofEarlierAttempt = present.find(
    (candidate) =>
      candidate.metadata.annotations?.[sourceAnnotation] === index[volume.section]?.sha256 &&
      !candidate.spec?.claimRef?.uid &&
      isOfClaim(candidate.spec?.claimRef),
  );
  if (ofEarlierAttempt !== undefined) return { volume, name: ofEarlierAttempt.metadata.name, directory: undefined };

  const directory = reserveVolumeName(state, digest, volume);
  if (isRetained) {
    const condition = replacesRetained ? 'is incomplete, but may have newer data' : 'may have newer data';
    reporter.warn(`claim ${metadata.name} gets the backup's data; its retained volume ${volume.name} ${condition}, and stays`);
  }
  if (!namesItsVolume(saved)) return { volume, name: directory, directory };

  // Nodes find the directory of a standard volume by the volume's name.
  const canKeepName = original === undefined && savedVolume !== undefined && !isStandardVolume(savedVolume);
  if (canKeepName) return { volume, name: volume.name, directory };
  reporter.warn(
    `claim ${metadata.name} gets a new volume; change volumeName in its manifest from ${volume.name} to ${directory}`,
  );
  return { volume, name: directory, directory };
}

export function isProvisioned(volume: PersistentVolume | undefined): boolean {
  return volume?.metadata.annotations?.['pv.kubernetes.io/provisioned-by'] !== undefined;
}

/** The volume that a claim names, but has never been bound to. */
function awaitedVolume(claim: KubernetesObject): string | undefined {
  if (!isKind(claim, 'v1/PersistentVolumeClaim') || claim.status?.phase !== 'Pending') return undefined;
  return claim.spec.volumeName || undefined;
}

async function createVolume(
  { client, directory: extracted, index, state, notes, reporter }: ExtractedBackup,
  volume: SavedVolume & { readonly size: DiskSpace },
  saved: PersistentVolume,
  { name, directory }: { readonly name: string; readonly directory: string },
  node: Persisted<Node>,
): Promise<void> {
  const { sha256 } = defined(index[volume.section], volume.section);
  const upload = { node: node.metadata.name, name: directory, file: join(extracted, volume.section), sha256, size: volume.size };
  const { path, changes } = await uploadVolume(client, upload, reporter);
  for (const change of changes) reporter.warn(`volume ${volumeTitle(volume)}: ${change}`);

  const placed = placedVolume(withNewIdentity(saved), node, path);
  const { metadata, spec, ...type } = withChanges(placed, [...errorsOfVolume(notes, volume.name), ...changes]);
  const annotations = { ...metadata.annotations, [sourceAnnotation]: sha256 };
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', ...volume.claim };

  releaseVolumeName(state, directory);
  await client
    .resource(resourceTypes.persistentVolumes)
    .create({ ...type, metadata: { ...metadata, name, annotations }, spec: { ...spec, claimRef } });
  reporter.step(`Restored volume ${volumeTitle(volume)} to ${node.metadata.name}`);
}
