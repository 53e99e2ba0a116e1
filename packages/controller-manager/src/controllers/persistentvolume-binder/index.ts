import { claimNamesOf, type Persisted, type PersistentVolume, type Pod, resourceTypes } from '@flotilla/api';
import { joinKey, keyOf } from '@flotilla/client';
import { only, together } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { type BinderDeps, reconcileClaim, reconcileVolume } from './reconcile.js';

const name = 'persistentvolume-binder-controller';

/** Binds PersistentVolumeClaims to volumes. If a volume must be provisioned, it only annotates the claim with the provisioner. */
export const persistentVolumeBinderController: Controller = {
  name,
  alias: 'persistentvolume-binder',
  start({ informers, recorder, newController }) {
    const claims = informers.informer(resourceTypes.persistentVolumeClaims);
    const volumes = informers.informer(resourceTypes.persistentVolumes);
    const classes = informers.informer(resourceTypes.storageClasses);
    const pods = informers.informer(resourceTypes.pods);

    const isUnbound = (key: string) => claims.get(key) !== undefined && !claims.get(key)?.spec.volumeName;
    const unboundClaims = () =>
      claims
        .list()
        .filter(({ spec }) => !spec.volumeName)
        .map(keyOf);
    const claimsOfVolume = ({ spec, status }: Persisted<PersistentVolume>) => {
      if (spec?.claimRef?.name) return [joinKey(spec.claimRef.namespace, spec.claimRef.name)];
      return status?.phase === 'Available' ? unboundClaims() : [];
    };
    const claimsOfPod = (pod: Persisted<Pod>) =>
      claimNamesOf(pod)
        .map((claim) => joinKey(pod.metadata.namespace, claim))
        .filter(isUnbound);

    const deps: BinderDeps = { claims, volumes, classes, pods, recorder: recorder('persistentvolume-controller') };
    return together(
      newController(`${name}-claims`)
        .for(claims)
        .watches(volumes, { create: claimsOfVolume, update: (_before, volume) => claimsOfVolume(volume), delete: claimsOfVolume })
        .watches(classes, unboundClaims, only('create', 'update'))
        .watches(pods, claimsOfPod, only('create'))
        .complete((key, signal) => reconcileClaim(key, deps, signal)),
      newController(`${name}-volumes`)
        .for(volumes)
        .watches(claims, ({ spec }) => (spec.volumeName ? [spec.volumeName] : []))
        .complete((key, signal) => reconcileVolume(key, deps, signal)),
    );
  },
};
