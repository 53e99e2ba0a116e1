import { claimNamesOf } from '@flotilla/api';
import { isReachableFrom, volumeAnnotations } from '@flotilla/controller-kit';
import { stateKey } from '../../framework/cycle-state.js';
import { type Plugin, waitsForOthers } from '../../framework/plugin.js';
import { isBound, type PodClaims, readClaims } from '../../storage/pod-claims.js';
import type { Storage } from '../../storage/storage.js';
import { type Choice, chooseVolumes } from './choose-volumes.js';

const { selectedNode } = volumeAnnotations;
const goneReason = { reasons: ['node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)'], unresolvable: true };
const elsewhereReason = { reasons: ["node(s) didn't match PersistentVolume's node affinity"], unresolvable: true };
const noneReason = { reasons: ["node(s) didn't find available persistent volumes to bind"], unresolvable: true };
const fullReason = { reasons: ['node(s) did not have enough free storage'], unresolvable: true };

const claimsKey = stateKey<PodClaims>('VolumeBinding/claims');
const choicesKey = stateKey<Map<string, readonly Choice[]>>('VolumeBinding/choices');

/**
 * Filters nodes by the node affinity of a pod's volumes. A WaitForFirstConsumer claim is bound to an existing volume, or else one
 * is provisioned, for which the pod waits up to `timeoutMs`.
 */
export function volumeBinding(storage: Storage, timeoutMs: number): Plugin {
  /** Volumes that are assumed to be bound, which the informers do not show yet. */
  const taken = new Map<string, string>();
  return {
    name: 'VolumeBinding',
    wakes: (event) => event.type === 'storageChanged' || event.type === 'nodeAdded' || event.type === 'nodeUpdated',
    preFilter(state, { pod }) {
      const names = claimNamesOf(pod);
      if (names.length === 0) return 'skip';
      const claims = readClaims(pod, names, storage);
      if (typeof claims === 'string') return { rejection: { reasons: [claims], unresolvable: true } };
      state.write(claimsKey, claims);
      state.write(choicesKey, new Map());
      return undefined;
    },
    filter(state, { uid }, { name, node }) {
      const claims = state.read(claimsKey);
      if (claims === undefined || node === undefined) return undefined;
      for (const volume of claims.bound) {
        if (volume === undefined) return goneReason;
        if (!isReachableFrom(volume, node)) return elsewhereReason;
      }
      if (claims.delayed.length === 0) return undefined;
      const choices = chooseVolumes(claims.delayed, node, storage, (volume) => (taken.get(volume) ?? uid) !== uid);
      if (choices === 'none') return noneReason;
      if (choices === 'full') return fullReason;
      state.read(choicesKey)?.set(name, choices);
      return undefined;
    },
    reserve(state, { uid }, nodeName) {
      const choices = state.read(choicesKey)?.get(nodeName) ?? [];
      for (const { volume } of choices) if (volume !== undefined) taken.set(volume.metadata.name, uid);
      if (choices.length > 0) state.write(waitsForOthers, true);
      return undefined;
    },
    unreserve(_state, { uid }) {
      for (const [volume, owner] of taken) if (owner === uid) taken.delete(volume);
    },
    async preBind(state, _pod, nodeName, signal) {
      const choices = state.read(choicesKey)?.get(nodeName) ?? [];
      if (choices.length === 0) return;
      for (const { claim, volume } of choices) {
        if (volume !== undefined) await storage.reserve(volume, claim, signal);
        else if (claim.metadata.annotations?.[selectedNode] === undefined) await storage.request(claim, nodeName, signal);
      }
      await untilBound(storage, choices, nodeName, AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]));
    },
    postBind(_state, { uid }) {
      for (const [volume, owner] of taken) if (owner === uid) taken.delete(volume);
    },
  };
}

/** @throws Error if a claim was deleted, or its provisioner removed the selected node */
async function untilBound(storage: Storage, choices: readonly Choice[], nodeName: string, signal: AbortSignal): Promise<void> {
  for (;;) {
    const change = storage.changed(signal);
    change.catch(() => {}); // not awaited once all claims are bound
    const isLeft = ({ claim: { metadata }, volume }: Choice): boolean => {
      const claim = storage.claim(metadata.namespace ?? '', metadata.name);
      if (claim === undefined || claim.metadata.uid !== metadata.uid)
        throw new Error(`persistentvolumeclaim "${metadata.name}" not found`);
      if (isBound(claim)) return false;
      const isNewer = claim.metadata.resourceVersion !== metadata.resourceVersion;
      if (volume === undefined && isNewer && claim.metadata.annotations?.[selectedNode] !== nodeName) {
        throw new Error(`provisioning failed for PVC "${metadata.name}"`);
      }
      return true;
    };
    if (!choices.some(isLeft)) return;
    try {
      await change;
    } catch {
      throw new Error('binding volumes: timed out waiting for PersistentVolumeClaims to be bound');
    }
  }
}
