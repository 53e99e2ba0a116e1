import { claimNameOf, type Persisted, type PersistentVolumeClaim, type Pod, resourceTypes } from '@flotilla/api';
import { joinKey, keyOf } from '@flotilla/client';
import { controllerReference, done, isControlledBy, matching, only, podIsTerminal } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { createOnce } from '../../shared/create-once.js';

const name = 'ephemeral-volume-controller';

/** The claims that a pod brings along and that go with it. */
function claimsOfPod(pod: Persisted<Pod>): readonly { readonly volume: string; readonly claim: PersistentVolumeClaim }[] {
  const { namespace } = pod.metadata;
  return (pod.spec.volumes ?? []).flatMap((volume) => {
    const [name, template] = [claimNameOf(pod, volume), volume.ephemeral?.volumeClaimTemplate];
    if (name === undefined || template === undefined) return [];
    const { labels, annotations } = template.metadata ?? {};
    const claim: PersistentVolumeClaim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: {
        name,
        ...(namespace !== undefined && { namespace }),
        ...(labels !== undefined && { labels }),
        ...(annotations !== undefined && { annotations }),
        ownerReferences: [controllerReference(pod, resourceTypes.pods)],
      },
      spec: template.spec,
    };
    return [{ volume: volume.name, claim }];
  });
}

/** Creates the PersistentVolumeClaims of pods' `ephemeral` volumes. */
export const ephemeralVolumeController: Controller = {
  name,
  alias: 'ephemeral-volume',
  start({ informers, recorder, newController }) {
    const pods = informers.informer(resourceTypes.pods);
    const claims = informers.informer(resourceTypes.persistentVolumeClaims);
    const events = recorder('ephemeral_volume');
    const hasEphemeralVolume = ({ spec }: Pod) => spec.volumes?.some(({ ephemeral }) => ephemeral !== undefined) === true;
    const owningPods = ({ metadata }: Persisted) =>
      (metadata.ownerReferences ?? [])
        .filter(({ kind }) => kind === 'Pod')
        .map((owner) => joinKey(metadata.namespace, owner.name));

    const reconcile = async (key: string, signal: AbortSignal) => {
      const pod = pods.get(key);
      if (pod === undefined || pod.metadata.deletionTimestamp !== undefined || podIsTerminal(pod)) return done;
      for (const { volume, claim } of claimsOfPod(pod)) {
        const existing = claims.get(joinKey(pod.metadata.namespace, claim.metadata.name ?? ''));
        if (existing === undefined) await createOnce(claims.resource, claim, signal);
        else if (!isControlledBy(existing, pod)) {
          const text = `ephemeral volume ${volume}: PVC ${keyOf(existing)} was not created for pod ${key} (pod is not owner)`;
          events.warning(pod, 'FailedBinding', text);
          throw new Error(text); // it may go
        }
      }
      return done;
    };
    return newController(name, { workers: 5 })
      .for(pods, only('create'), matching(hasEphemeralVolume))
      .watches(claims, owningPods, only('delete'))
      .complete(reconcile);
  },
};
