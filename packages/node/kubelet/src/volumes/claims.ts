import { join } from 'node:path';
import {
  backupAnnotations,
  claimNameOf,
  hasFileArchive,
  hasReason,
  isFileClaim,
  isUnwrittenFileClaim,
  type LocalVolumeSource,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type Volume,
} from '@flotilla/api';
import type { ResourceClient } from '@flotilla/client';
import { controllerOf, isReachableFrom, localProvisioner, localVolumeName, volumeAnnotations } from '@flotilla/controller-kit';
import { pathExists } from '@flotilla/system';
import { podUid } from '../pod-model/pod-state.ts';
import { type CachedRead, uncachedRead } from '../pod-model/recall.ts';
import { VolumeError } from './payload.ts';
import { hasData } from './volume-content.ts';

/**
 * A pod's volume with its PVC resolved to the PV's source, so that plugins need not handle PVCs.
 */
export interface SourcedVolume extends Volume {
  readonly local?: LocalVolumeSource;
  readonly mountOptions?: readonly string[];
  /** Whether this is a raw block volume (`volumeMode: Block`). */
  readonly isBlock?: boolean;
  /** A group that containers need for access, from the PersistentVolume's annotation. */
  readonly gid?: number;
  /** The PVC through which the pod uses the volume. */
  readonly pvcRef?: { readonly name: string; readonly namespace: string };
  readonly persistentVolumeName?: string;
  /** Of a mounted file's claim that has no volume yet: the directory that the provisioner will give it on this node. */
  readonly futureDirectory?: string;
  /** Whether the PVC was waiting for a restore when the pod first needed it. */
  readonly awaitedData?: boolean;
  /** The PersistentVolume, if its node affinity must be checked. */
  readonly restricted?: PersistentVolume;
  /** Set for CSI PersistentVolumes. */
  readonly persistent?: PersistentSource;
}

/** A PersistentVolume and the PVC bound to it. */
export interface PersistentSource {
  readonly name: string;
  readonly spec: NonNullable<PersistentVolume['spec']>;
  readonly namespace: string;
  readonly claimName: string;
}

/** The kubelet has not seen its own Node yet. */
export class UnknownNodeError extends VolumeError {}

const gidAnnotation = 'pv.beta.kubernetes.io/gid';
/** The predecessor of `spec.mountOptions`. It takes precedence, and applies only to NFS among the supported types. */
const mountOptionsAnnotation = 'volume.beta.kubernetes.io/mount-options';

interface Resources {
  readonly claims: Pick<ResourceClient<PersistentVolumeClaim>, 'get'>;
  readonly volumes: Pick<ResourceClient<PersistentVolume>, 'get'>;
  readonly rootDir: string;
  readonly recall?: CachedRead;
  /** Returns this kubelet's Node. Without one, no volume with a node affinity is usable. */
  node?(): Node | undefined;
}

/**
 * Resolves pods' PVCs to volume sources. A binding never changes, so the result is cached for the
 * pod's lifetime.
 */
export class ClaimedVolumes {
  readonly #resources: Resources;
  readonly #found = new Map<string, Map<string, SourcedVolume>>();

  constructor(resources: Resources) {
    this.#resources = resources;
  }

  /**
   * @returns the volume unchanged if it does not use a PVC
   * @throws VolumeError if the PVC is unbound, or this node cannot use its PV
   */
  async sourceOf(pod: Pod, volume: Volume): Promise<SourcedVolume> {
    const { name } = volume;
    const claimName = claimNameOf(pod, volume);
    if (claimName === undefined) return volume;
    const ofPod = this.#found.get(podUid(pod)) ?? new Map<string, SourcedVolume>();
    this.#found.set(podUid(pod), ofPod);
    const known = ofPod.get(name);
    if (known !== undefined) return known;
    const { recall = uncachedRead } = this.#resources;
    const found = await recall(pod, `claim/${name}`, () => this.#resolve(pod, volume, claimName));
    ofPod.set(name, found);
    return found;
  }

  async #resolve(pod: Pod, { ephemeral, name, persistentVolumeClaim }: Volume, claimName: string): Promise<SourcedVolume> {
    const claim = await this.#claim(pod, claimName, hasFileArchive(pod, name));
    if (ephemeral !== undefined && controllerOf(claim)?.uid !== pod.metadata.uid) {
      throw new VolumeError(
        `PVC ${pod.metadata.namespace}/${claimName} was not created for pod ${pod.metadata.namespace}/${pod.metadata.name} (pod is not owner)`,
      );
    }
    const pvcRef = { name: claimName, namespace: pod.metadata.namespace ?? '' };
    const source = claim.spec.volumeName
      ? await this.#volume(claim)
      : { futureDirectory: join(this.#resources.rootDir, 'volumes', localVolumeName(claim)) };
    const found = { ...source, name, pvcRef, ...(persistentVolumeClaim && { persistentVolumeClaim }) };
    checkMode(pod, found);
    return claim.metadata.annotations?.[backupAnnotations.awaitsData] === undefined ? found : { ...found, awaitedData: true };
  }

  /**
   * Keeps a pod from starting on a volume that a restore has yet to fill. The restore writes through this pod's mount.
   * @param path where the volume is mounted
   * @throws VolumeError
   */
  async checkRestored(pod: Pod, { awaitedData, pvcRef }: SourcedVolume, path: string): Promise<void> {
    if (awaitedData !== true || pvcRef === undefined) return;
    // The claim is read last, because a restore sets `always` before it writes the first file.
    const isFilled = await hasData(path);
    const awaits = (await this.#claim(pod, pvcRef.name)).metadata.annotations?.[backupAnnotations.awaitsData];
    if (awaits === undefined) return;
    if (awaits === 'if-empty' && isFilled) return;
    throw new VolumeError(`PVC ${pvcRef.namespace}/${pvcRef.name} is still being restored from a backup`);
  }

  /**
   * A pod with `nodeName` bypasses the scheduler, and the path of a local volume may lead to another
   * disk on this node.
   * @throws VolumeError if the volume's node affinity excludes this node
   */
  checkNodeAffinity({ restricted }: SourcedVolume): void {
    if (restricted === undefined) return;
    const node = this.#resources.node?.();
    const what = `the node affinity of PV ${restricted.metadata.name}`;
    if (node === undefined) throw new UnknownNodeError(`cannot check ${what}: this node is not registered`);
    if (!isReachableFrom(restricted, node))
      throw new VolumeError(`${what} does not match this node; run the pod on a matching node, or correct the node's labels`);
  }

  /** Returns the volume with its PVC resolved, if `sourceOf` has cached that. Otherwise returns the volume unchanged. */
  known(pod: Pod, volume: Volume): SourcedVolume {
    return this.#found.get(podUid(pod))?.get(volume.name) ?? volume;
  }

  /** The local file system volumes that pods use through PVCs. */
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

  /** @param mayFloat accepts the claim of a mounted file before it has a volume */
  async #claim({ metadata: { namespace } }: Pod, name: string, mayFloat = false): Promise<PersistentVolumeClaim> {
    const claim = await orMissing(this.#resources.claims.get(name, { namespace }), `persistentvolumeclaim "${name}" not found`);
    if (claim.metadata.deletionTimestamp !== undefined && claim.status?.phase !== 'Bound') {
      throw new VolumeError(`can't start pod because PVC ${namespace}/${name} is being deleted`);
    }
    // After a restore, a written claim gets its volume from the backup, and not from the node of its pod.
    const hasNode = claim.metadata.annotations?.[volumeAnnotations.selectedNode] !== undefined;
    const isPending = hasNode && isFileClaim(claim) && !claim.spec.volumeName;
    if (mayFloat && (isUnwrittenFileClaim(claim) || isPending)) return claim;
    if (claim.status?.phase !== 'Bound' || (claim.spec.volumeName ?? '') === '')
      throw new VolumeError(`PVC ${namespace}/${name} is not bound`);
    return claim;
  }

  async #volume(claim: PersistentVolumeClaim): Promise<SourcedVolume> {
    const { namespace = '', name, uid } = claim.metadata;
    const { volumeName = '' } = claim.spec;
    const volume = await orMissing(this.#resources.volumes.get(volumeName), `persistentvolume "${volumeName}" not found`);
    const { metadata, spec = {} } = volume;
    if (spec.claimRef?.uid !== uid) throw new VolumeError(`PV ${volumeName} is not bound to claim ${name}`);
    if (metadata.annotations?.[backupAnnotations.restorePending] !== undefined)
      throw new VolumeError(`PV ${volumeName} is still being restored from a backup`);
    const isBlock = spec.volumeMode === 'Block';
    if (isBlock && (spec.local ?? spec.csi) === undefined)
      throw new VolumeError(`PV ${volumeName} is a block device, which is supported only for local and CSI volumes`);

    const gid = metadata.annotations?.[gidAnnotation] ?? '';
    const common = {
      name: volumeName,
      persistentVolumeName: volumeName,
      ...(/^\d+$/.test(gid) && Number(gid) < 2 ** 31 && { gid: Number(gid) }),
    };
    const affinity = spec.nodeAffinity && { restricted: volume };
    if (spec.csi !== undefined)
      return { ...common, ...affinity, isBlock, persistent: { name: volumeName, spec, namespace, claimName: name ?? '' } };

    const { hostPath, nfs } = spec;
    const annotated = nfs === undefined ? undefined : metadata.annotations?.[mountOptionsAnnotation];
    const mountOptions = annotated?.split(',').filter((option) => option !== '') ?? spec.mountOptions;
    // Look for a volume of Flotilla's local provisioner under the kubelet's current root directory. After
    // that directory is moved or copied, the path in the PV is outdated or belongs to another cluster.
    const path = join(this.#resources.rootDir, 'volumes', volumeName);
    const isProvisioned = metadata.annotations?.[volumeAnnotations.provisionedBy] === localProvisioner && pathExists(path);
    const local = isProvisioned ? { ...spec.local, path } : spec.local;
    const sources = { ...(hostPath && { hostPath }), ...(local && { local }), ...(nfs && { nfs }) };
    // A provisioned directory has a unique name, so its presence proves that this is the right node. But any node
    // may have had a copy of a mounted file there.
    if (Object.keys(sources).length > 0)
      return {
        ...common,
        ...sources,
        ...((!isProvisioned || isFileClaim(claim)) && affinity),
        ...(mountOptions && { mountOptions }),
        ...(isBlock && { isBlock }),
      };

    const others = ['accessModes', 'capacity', 'claimRef', 'nodeAffinity', 'persistentVolumeReclaimPolicy', 'storageClassName'];
    const kind = Object.keys(spec).find((key) => !others.includes(key) && !/^volume/.test(key)) ?? 'unknown';
    throw new VolumeError(`persistent volumes of type ${kind} are not supported`);
  }
}

/**
 * @throws VolumeError if a Block volume is in `volumeMounts`, or a Filesystem one in
 * `volumeDevices`
 */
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
