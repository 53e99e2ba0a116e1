import { resourceTypes } from '@flotilla/api';
import { only } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { reconcile } from './reconcile.js';

const workers = 10;

/** Deletes the contents of a terminating namespace, then finalizes it. */
export const namespaceController: Controller = {
  name: 'namespace-controller',
  alias: 'namespace',
  start({ client, informers, served, newController }) {
    const namespaces = informers.informer(resourceTypes.namespaces);
    const terminating = (key = '') => (namespaces.get(key)?.metadata.deletionTimestamp === undefined ? [] : [key]);
    const terminatingSince = new Map<string, number>();
    namespaces.addHandler({ deleted: ({ metadata }) => void terminatingSince.delete(metadata.uid) });
    const deps = { client, namespaces, served, terminatingSince };
    // Watch pod deletions, because only pods terminate gracefully. Other objects are deleted
    // immediately.
    return newController('namespace-controller', { workers })
      .watches(namespaces, ({ metadata }) => terminating(metadata.name))
      .watches(informers.informer(resourceTypes.pods), ({ metadata }) => terminating(metadata.namespace), only('delete'))
      .complete((key, signal) => reconcile(key, deps, signal));
  },
};
