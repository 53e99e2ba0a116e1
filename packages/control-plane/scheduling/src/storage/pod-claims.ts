import {
  claimNameOf,
  hasFileArchive,
  isUnwrittenFileClaim,
  type Persisted,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  storageClassOf,
} from '@flotilla/api';
import { isControlledBy, volumeAnnotations } from '@flotilla/controller-kit';
import type { Storage } from './storage.ts';

type Claim = Persisted<PersistentVolumeClaim>;

/** A pod's claims, grouped by binding state. */
export interface PodClaims {
  /** The volumes of the bound claims; undefined for a missing volume. */
  readonly bound: readonly (Persisted<PersistentVolume> | undefined)[];
  /** Unbound WaitForFirstConsumer claims. */
  readonly delayed: readonly Claim[];
}

/** @returns kube-scheduler's rejection message if a claim is missing or not yet usable */
export function readClaims(pod: Persisted<Pod>, names: readonly string[], storage: Storage): PodClaims | string {
  const bound: (Persisted<PersistentVolume> | undefined)[] = [];
  const delayed: Claim[] = [];
  let waiting = false;
  for (const name of names) {
    const claim = storage.claim(pod.metadata.namespace ?? '', name);
    const isEphemeral = pod.spec.volumes?.some((volume) => volume.ephemeral !== undefined && claimNameOf(pod, volume) === name);
    if (claim === undefined) {
      return isEphemeral === true
        ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
        : `persistentvolumeclaim "${name}" not found`;
    }
    if (claim.status?.phase === 'Lost')
      return `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${claim.spec.volumeName ?? ''}"`;
    if (claim.metadata.deletionTimestamp !== undefined) return `persistentvolumeclaim "${name}" is being deleted`;
    if (isEphemeral === true && !isControlledBy(claim, pod)) {
      const { namespace } = pod.metadata;
      return `PVC ${namespace}/${name} was not created for pod ${namespace}/${pod.metadata.name} (pod is not owner)`;
    }
    if (isFloating(pod, claim)) continue;
    if (isBound(claim)) bound.push(storage.volume(claim.spec.volumeName ?? ''));
    else if (isDelayed(claim, storage)) delayed.push(claim);
    else waiting = true;
  }
  return waiting ? 'pod has unbound immediate PersistentVolumeClaims' : { bound, delayed };
}

/** The claim of a file that a Compose service mounts gets its node from the kubelet on which the file is first written. */
function isFloating(pod: Pod, claim: Claim): boolean {
  if (!isUnwrittenFileClaim(claim) || claim.metadata.annotations?.[volumeAnnotations.selectedNode] !== undefined) return false;
  const volumes = (pod.spec.volumes ?? []).filter((volume) => claimNameOf(pod, volume) === claim.metadata.name);
  return volumes.every(({ name }) => hasFileArchive(pod, name));
}

export function isBound({ metadata, spec }: PersistentVolumeClaim): boolean {
  return (spec.volumeName ?? '') !== '' && metadata.annotations?.[volumeAnnotations.bindCompleted] !== undefined;
}

function isDelayed(claim: Claim, storage: Storage): boolean {
  const mode = storage.storageClass(storageClassOf(claim))?.volumeBindingMode;
  return (claim.spec.volumeName ?? '') === '' && mode === 'WaitForFirstConsumer';
}
