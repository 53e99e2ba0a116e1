import { resourceTypes } from '@flotilla/api';
import type { InformerFactory } from '../informers/informer-factory.js';

/** @returns whether the cluster is free of a legacy behavior; false until that is known */
export function watchOptIn(factory: InformerFactory, behavior: string, changed: () => void): () => boolean {
  const namespaces = factory.informer(resourceTypes.namespaces, { fieldSelector: 'metadata.name=kube-system' });
  namespaces.addHandler({ added: changed, updated: changed });
  return () => namespaces.list().some(({ metadata }) => metadata.annotations?.[`legacy.flotilla.local/${behavior}`] !== 'true');
}
