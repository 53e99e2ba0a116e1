import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  claimNameOf,
  hasReason,
  type LocalVolumeSource,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type Volume,
} from '@flotilla/api';
import type { ResourceClient } from '@flotilla/client';
import { controllerOf, volumeAnnotations } from '@flotilla/controller-kit';
import { podUid } from '../pod-model/pod-state.js';
import { VolumeError } from './payload.js';

/** A pod's volume with what its claim has got, so that plugins need not know of claims. */
export interface SourcedVolume extends Volume {
  readonly local?: LocalVolumeSource;
  readonly mountOptions?: readonly string[];
  /** Whether containers get the disk itself, without a file system. */
  readonly isBlock?: boolean;
  /** The claim by which a pod has it. */
  readonly pvcRef?: { readonly name: string; readonly namespace: string };
  /** Of volumes that a CSI driver sees to. */
  readonly persistent?: PersistentSource;
}

/** A PersistentVolume, and the claim that has it. */
export interface PersistentSource {
  readonly name: string;
  readonly spec: NonNullable<PersistentVolume['spec']>;
  readonly namespace: string;
  readonly claimName: string;
}

const localProvisioner = 'flotilla.local/folder';

interface Resources {
  readonly claims: Pick<ResourceClient<PersistentVolumeClaim>, 'get'>;
  readonly volumes: Pick<ResourceClient<PersistentVolume>, 'get'>;
  readonly rootDir: string;
}

/** Finds what lies behind pods' claims. A claim is bound once and for all, so that each is asked for once while its pod lives. */
export class ClaimedVolumes {
  readonly #resources: Resources;
  readonly #found = new Map<string, Map<string, SourcedVolume>>();

  constructor(resources: Resources) {
    this.#resources = resources;
  }

  /** @returns the volume itself when it is not by a claim @throws VolumeError while the claim has no volume, or one that this node cannot use */
  async sourceOf(pod: Pod, volume: Volume): Promise<SourcedVolume> {
    const { ephemeral, name, persistentVolumeClaim } = volume;
    const claimName = claimNameOf(pod, volume);
    if (claimName === undefined) return volume;
    const ofPod = this.#found.get(podUid(pod)) ?? new Map<string, SourcedVolume>();
    const known = ofPod.get(name);
    if (known !== undefined) return known;
    const claim = await this.#claim(pod, claimName);
    if (ephemeral !== undefined && controllerOf(claim)?.uid !== pod.metadata.uid) {
      throw new VolumeError(
        `PVC ${pod.metadata.namespace}/${claimName} was not created for pod ${pod.metadata.namespace}/${pod.metadata.name} (pod is not owner)`,
      );
    }
    const pvcRef = { name: claimName, namespace: pod.metadata.namespace ?? '' };
    const found = { ...(await this.#volume(claim)), name, pvcRef, ...(persistentVolumeClaim && { persistentVolumeClaim }) };
    checkMode(pod, found);
    this.#found.set(podUid(pod), ofPod.set(name, found));
    return found;
  }

  /** The source that `sourceOf` has found, or the volume itself. */
  known(pod: Pod, volume: Volume): SourcedVolume {
    return this.#found.get(podUid(pod))?.get(volume.name) ?? volume;
  }

  /** The folders of this node that pods have by claims. */
  locals() {
    return [...this.#found].flatMap(([uid, volumes]) =>
      [...volumes.values()].flatMap(({ name, local, isBlock = false, pvcRef }) =>
        local === undefined || isBlock || pvcRef === undefined ? [] : [{ podUid: uid, name, path: local.path, pvcRef }],
      ),
    );
  }

  forget(pod: Pod): void {
    this.#found.delete(podUid(pod));
  }

  async #claim({ metadata: { namespace } }: Pod, name: string): Promise<PersistentVolumeClaim> {
    const claim = await orMissing(this.#resources.claims.get(name, { namespace }), `persistentvolumeclaim "${name}" not found`);
    if (claim.metadata.deletionTimestamp !== undefined && claim.status?.phase !== 'Bound') {
      throw new VolumeError(`can't start pod because PVC ${namespace}/${name} is being deleted`);
    }
    if (claim.status?.phase !== 'Bound' || (claim.spec.volumeName ?? '') === '')
      throw new VolumeError(`PVC ${namespace}/${name} is not bound`);
    return claim;
  }

  async #volume({
    metadata: { namespace = '', name, uid },
    spec: { volumeName = '' },
  }: PersistentVolumeClaim): Promise<SourcedVolume> {
    const { metadata, spec = {} } = await orMissing(
      this.#resources.volumes.get(volumeName),
      `persistentvolume "${volumeName}" not found`,
    );
    if (spec.claimRef?.uid !== uid) throw new VolumeError(`PV ${volumeName} is not bound to claim ${name}`);
    const isBlock = spec.volumeMode === 'Block';
    if (isBlock && spec.local === undefined) throw new VolumeError(`PV ${volumeName} is a block device, which is not supported`);
    if (spec.csi !== undefined)
      return { name: volumeName, persistent: { name: volumeName, spec, namespace, claimName: name ?? '' } };
    const { hostPath, nfs, mountOptions } = spec;
    // A provisioned volume travels with the root directory; after a move or copy the recorded path is stale or another cluster's.
    const path = join(this.#resources.rootDir, 'volumes', volumeName);
    const isProvisioned = metadata.annotations?.[volumeAnnotations.provisionedBy] === localProvisioner && existsSync(path);
    const local = isProvisioned ? { ...spec.local, path } : spec.local;
    const sources = { ...(hostPath && { hostPath }), ...(local && { local }), ...(nfs && { nfs }) };
    if (Object.keys(sources).length > 0)
      return { name: volumeName, ...sources, ...(mountOptions && { mountOptions }), ...(isBlock && { isBlock }) };
    const others = ['accessModes', 'capacity', 'claimRef', 'nodeAffinity', 'persistentVolumeReclaimPolicy', 'storageClassName'];
    const kind = Object.keys(spec).find((key) => !others.includes(key) && !/^volume/.test(key)) ?? 'unknown';
    throw new VolumeError(`persistent volumes of type ${kind} are not supported`);
  }
}

/** @throws VolumeError for a disk that is to be a folder, or the other way round */
function checkMode({ spec }: Pod, { name, isBlock = false }: SourcedVolume): void {
  const [mode, other] = isBlock ? (['Block', 'volumeMounts'] as const) : (['Filesystem', 'volumeDevices'] as const);
  if (
    [...spec.containers, ...(spec.initContainers ?? [])].some((container) => container[other]?.some((use) => use.name === name))
  )
    throw new VolumeError(`volume ${name} has volumeMode ${mode}, but is specified in ${other}`);
}

async function orMissing<T>(answer: Promise<T>, message: string): Promise<T> {
  try {
    return await answer;
  } catch (error) {
    throw hasReason(error, 'NotFound') ? new VolumeError(message) : error;
  }
}
