import { hasReason, type Persisted, resourceTypes } from '@flotilla/api';
import { done, matching, only, ownKey } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { unlessGone } from '../../shared/not-found.js';
import { byService, serviceIndex } from '../endpointslice/reconcile.js';
import { managedByLabel } from '../endpointslice/slices.js';
import { isMirrored, mirrorManager, planMirror } from './plan.js';

const name = 'endpointslice-mirroring-controller';

/** Mirrors the Endpoints of Services without a selector to EndpointSlices, which proxies read. */
export const endpointSliceMirroringController: Controller = {
  name,
  alias: 'endpointslicemirroring',
  start({ informers, newController }) {
    const services = informers.informer(resourceTypes.services);
    const endpoints = informers.informer(resourceTypes.endpoints);
    const slices = informers.informer(resourceTypes.endpointSlices);
    slices.addIndex(serviceIndex, byService);
    const isMirror = ({ metadata }: Persisted) => metadata.labels?.[managedByLabel] === mirrorManager;

    const reconcile = async (key: string, signal: AbortSignal) => {
      const owner = endpoints.get(key);
      const existing = slices.byIndex(serviceIndex, key).filter(isMirror);
      const mirrored = owner !== undefined && isMirrored(owner, services.get(key));
      const plan = mirrored ? planMirror(owner, existing) : { create: [], update: [], delete: existing };
      for (const slice of plan.create) {
        await slices.resource.create(slice, { signal }).catch((error: unknown) => {
          if (!hasReason(error, 'AlreadyExists')) throw error; // the cache is behind
        });
      }
      for (const slice of plan.update) await slices.resource.update(slice, { signal });
      for (const { metadata } of plan.delete) {
        const { namespace, uid } = metadata;
        await unlessGone(slices.resource.delete(metadata.name, { namespace, preconditions: { uid }, signal }));
      }
      return done;
    };
    return newController(name, { workers: 5 })
      .for(endpoints)
      .watches(services, ownKey)
      .watches(slices, byService, only('update', 'delete'), matching(isMirror))
      .complete(reconcile);
  },
};
