import {
  type BackupVolume,
  backupAnnotations,
  claimNameOf,
  hasReason,
  isReady,
  matchesTerm,
  type Node,
  type Persisted,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { kubeletPath, volumeTitle } from '../access/nodes.js';
import { isStandardVolume, standardProvisioner } from '../access/standard-volumes.js';
import { type BackupOmission, type SavedVolume, sections } from '../archive/format.js';
import { restoreIdOf } from '../archive/restore-id.js';
import { nodeSilenceMs } from '../limits.js';
import { printable } from '../reporter.js';

/** Volumes of one node that are copied together while the pods that use them are paused. */
export interface CopyGroup {
  readonly node: string;
  readonly volumes: readonly SavedVolume[];
}

type Volume = Persisted<PersistentVolume>;
type Claim = Persisted<PersistentVolumeClaim>;

/**
 * Asks each node which of its volumes it can copy, before any pod is paused. The notes name all other volumes.
 * @param usedClaims the node on which a running pod mounts a claim, by `NAMESPACE/NAME`
 */
export async function planVolumes(
  client: Pick<ApiClient, 'request'>,
  nodes: readonly Persisted<Node>[],
  all: readonly Volume[],
  claims: readonly Claim[] = [],
  usedClaims: ReadonlyMap<string, string> = new Map(),
): Promise<{ readonly groups: readonly CopyGroup[]; readonly notes: readonly BackupOmission[] }> {
  const volumeNames = new Set(all.map(({ metadata }) => metadata.name));
  const notes = claims.flatMap((claim) => absentVolumeOf(claim, volumeNames) ?? []);
  const claimsByUid = new Map(claims.map((claim) => [claim.metadata.uid, claim]));
  const usedOn = (volume: Volume) => usedClaims.get(volumeTitle(referenceTo(volume)));

  const byNode = new Map<string, Volume[]>();
  for (const volume of all.filter(holdsData)) {
    const claim = claimsByUid.get(volume.spec?.claimRef?.uid ?? '');
    const replicated = claim?.metadata.annotations?.[backupAnnotations.replicated] ?? 'false';
    if (replicated === 'true') {
      notes.push({ ...skippedVolume(referenceTo(volume), 'its application replicates it'), isReplicated: true });
      continue;
    }
    if (replicated !== 'false') {
      const message = `claim ${volumeTitle(referenceTo(volume))}: ${backupAnnotations.replicated} must be "true" or "false"`;
      notes.push({ kind: 'warning', message });
    }

    const node = nodeOf(volume, nodes, usedOn(volume));
    if (typeof node !== 'string') notes.push(node);
    else byNode.set(node, [...(byNode.get(node) ?? []), volume]);
  }

  const plans = await Promise.all(
    [...byNode].map(async ([node, own]) => ({ node, own, plan: await askNode(client, node, own) })),
  );

  const groups: CopyGroup[] = [];
  let position = 0;
  for (const { node, own, plan } of plans) {
    const references = own.map(referenceTo);
    if (typeof plan === 'string') {
      notes.push(...references.map((volume) => missingVolume(volume, `node ${node} failed: ${plan}`)));
      continue;
    }

    for (const names of plan) {
      const volumes = own.filter(({ metadata }) => names.includes(metadata.name));
      groups.push({ node, volumes: volumes.map((volume) => savedVolume(volume, node, position++)) });
    }

    const others = own.filter(({ metadata }) => !plan.flat().includes(metadata.name));
    notes.push(...others.map((volume) => unplanned(volume, usedOn(volume) !== undefined)));
  }

  return { groups, notes };
}

function savedVolume(volume: Volume, node: string, position: number): SavedVolume {
  const restoreId = restoreIdOf(volume);
  return { ...referenceTo(volume), node, section: sections.volume(position), ...(restoreId !== undefined && { restoreId }) };
}

/** A claim whose restore has failed has no PersistentVolume. Without a note, retention would delete the last copy of its data. */
function absentVolumeOf({ metadata, spec }: Claim, volumeNames: ReadonlySet<string>): BackupOmission | undefined {
  const { namespace = '', name, annotations = {}, deletionTimestamp } = metadata;
  const isStandard = annotations['volume.kubernetes.io/storage-provisioner'] === standardProvisioner;
  const needsBackup = isStandard && deletionTimestamp === undefined && annotations[backupAnnotations.replicated] !== 'true';
  if (!needsBackup || !spec.volumeName || volumeNames.has(spec.volumeName)) return undefined;
  return missingVolume(
    { name: spec.volumeName, claim: { namespace, name } },
    'its PersistentVolume does not exist; restore it from an earlier backup with "flotilla backup restore --namespace", or delete the claim',
  );
}

export function missingVolume(volume: BackupVolume, why: string): BackupOmission {
  return { kind: 'missing', volume, message: printable(`volume ${volumeTitle(volume)} is missing: ${why}`) };
}

function skippedVolume(volume: BackupVolume, why: string): BackupOmission {
  return { kind: 'warning', volume, message: `the data of volume ${volumeTitle(volume)} is not in the backup: ${why}` };
}

function holdsData({ spec, status }: Volume): boolean {
  return status?.phase !== 'Released' || spec?.persistentVolumeReclaimPolicy !== 'Delete';
}

function referenceTo({ metadata, spec, status }: Volume): BackupVolume {
  // Omit the claim of a Released volume, because a new PVC may have taken its name.
  if (spec?.claimRef === undefined || status?.phase === 'Released') return { name: metadata.name };
  const { namespace = '', name = '' } = spec.claimRef;
  return { name: metadata.name, claim: { namespace, name } };
}

/** @returns a note if the volume has no ready node */
function nodeOf(volume: Volume, nodes: readonly Persisted<Node>[], usedOn: string | undefined): string | BackupOmission {
  const reference = referenceTo(volume);
  if (volume.spec?.local === undefined) return skippedVolume(reference, 'it is not a local volume');
  if (volume.metadata.annotations?.[backupAnnotations.restorePending] !== undefined)
    return missingVolume(reference, 'it is still being restored; see "flotilla why"');

  const terms = volume.spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const allowed = nodes.filter((node) => terms.some((term) => matchesTerm(term, node)));
  // If the affinity allows several nodes, the data is where the pod runs.
  const podsNode = allowed.find(({ metadata }) => metadata.name === usedOn);
  const matching = podsNode === undefined ? allowed : [podsNode];

  const ready = matching.find(isReady);
  if (ready !== undefined) return ready.metadata.name;

  const state = matching[0] === undefined ? 'no longer exists' : `${matching[0].metadata.name} is not ready`;
  const why = `its node ${state}; bring the node back, or run "flotilla why" for how to restore the volume on another`;
  return missingVolume(reference, why);
}

/** @returns the groups of volume names, or the reason why the node failed */
async function askNode(
  client: Pick<ApiClient, 'request'>,
  node: string,
  volumes: readonly Volume[],
): Promise<string[][] | string> {
  const path = kubeletPath(node, 'volumeBackups', 'plan');
  try {
    return await client.request({
      method: 'POST',
      path,
      body: volumes.map(referenceTo),
      signal: AbortSignal.timeout(nodeSilenceMs),
    });
  } catch (error) {
    return hasReason(error, 'NotFound') ? 'its kubelet does not support backups; upgrade it' : errorMessage(error).trim();
  }
}

/** The note for a volume that its node cannot copy. Those in use, and those of Flotilla's provisioner, belong in every backup. */
function unplanned(volume: Volume, isUsed: boolean): BackupOmission {
  const reference = referenceTo(volume);
  if (isStandardVolume(volume))
    return missingVolume(
      reference,
      'its directory is not on its node; put it back, or delete the claim and restore it from an earlier backup with "flotilla backup restore --namespace"',
    );
  if (isUsed && !isDevice(volume))
    return missingVolume(reference, 'a pod uses it, but its kubelet does not find it; check its path, and try again');
  return skippedVolume(reference, 'it is a block device, or no pod uses it');
}

/** Whether a `local` volume names a disk or partition that the kubelet mounts. `fsType` applies only to those. */
function isDevice({ spec }: Volume): boolean {
  return Boolean(spec?.local?.fsType) || /^\/dev\/(?!shm\/)/.test(spec?.local?.path ?? '');
}

/** The entries of `usedClaims` for a pod. Block devices are not mounted. */
export function claimsUsedBy(pod: Pod): readonly (readonly [claim: string, node: string])[] {
  if (pod.status?.phase !== 'Running' || pod.metadata.deletionTimestamp !== undefined) return [];
  const { containers, initContainers = [], volumes = [], nodeName = '' } = pod.spec;
  const mounts = [...containers, ...initContainers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  return volumes
    .filter((volume) => mounts.some(({ name }) => name === volume.name))
    .flatMap((volume) => claimNameOf(pod, volume) ?? [])
    .map((claim) => [`${pod.metadata.namespace}/${claim}`, nodeName]);
}
