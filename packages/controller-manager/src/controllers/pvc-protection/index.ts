import { claimNamesOf, type Persisted, type Pod, resourceTypes } from '@flotilla/api';
import { joinKey, namespaceIndex } from '@flotilla/client';
import { changed, done, only, podIsTerminal } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { unlessGone } from '../../shared/not-found.js';

const name = 'persistentvolumeclaim-protection-controller';
const finalizer = 'kubernetes.io/pvc-protection';

/** Adds a finalizer to each PersistentVolumeClaim, and removes it from a deleted claim once no pod uses it. */
export const pvcProtectionController: Controller = {
  name,
  alias: 'pvc-protection',
  start({ client, informers, newController }) {
    const claims = informers.informer(resourceTypes.persistentVolumeClaims);
    const pods = informers.informer(resourceTypes.pods);
    const resource = client.resource(resourceTypes.persistentVolumeClaims);
    const claimsOf = (pod: Persisted<Pod>) => claimNamesOf(pod).map((claim) => joinKey(pod.metadata.namespace ?? '', claim));

    const reconcile = async (key: string, signal: AbortSignal) => {
      const claim = claims.get(key);
      if (claim === undefined) return done;
      const { namespace = '', deletionTimestamp, finalizers = [] } = claim.metadata;
      const users = pods.byIndex(namespaceIndex, namespace);
      const used = () => users.some((pod) => !podIsTerminal(pod) && claimNamesOf(pod).includes(claim.metadata.name));
      const guarded = finalizers.includes(finalizer);
      if (guarded === (deletionTimestamp === undefined) || (guarded && used())) return done;
      const wanted = guarded ? finalizers.filter((one) => one !== finalizer) : [...finalizers, finalizer];
      await unlessGone(resource.update({ ...claim, metadata: { ...claim.metadata, finalizers: wanted } }, { signal }));
      return done;
    };
    return newController(name)
      .for(claims)
      .watches(pods, claimsOf, only('update', 'delete'), changed(podIsTerminal))
      .complete(reconcile);
  },
};
