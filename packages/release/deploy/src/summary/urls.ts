import type { Ingress, Persisted, Service } from '@flotilla/api';
import { listAt, textAt } from '@flotilla/records';
import type { View } from '@flotilla/why';
import { gateways } from '../plan/foreign-hosts.ts';
import { type Entrance, ingressAddresses, routeAddresses, type SiteAddress, serviceAddresses } from '../site/addresses.ts';
import type { Members } from './members.ts';

/** The URLs that a release prints. */
export function urlsOf(view: View, { sites, services }: Members, entrance: Entrance): readonly string[] {
  const addresses = [...sites, ...services].flatMap((object) => addressesOf(view, object, entrance) ?? []);
  return [...new Set(addresses.map(({ url }) => url))];
}

function addressesOf(view: View, object: Persisted, entrance: Entrance): readonly SiteAddress[] | undefined {
  // The casts are safe, because the kind is checked.
  if (object.kind === 'Service') return serviceAddresses(object as Persisted<Service>, entrance);
  if (object.kind === 'Ingress') return ingressAddresses(object as Persisted<Ingress>, entrance);
  if (object.kind !== 'HTTPRoute') return undefined;

  return listAt(object, 'spec', 'parentRefs').flatMap((parent) => {
    if ((textAt(parent, 'kind') ?? 'Gateway') !== 'Gateway') return [];
    const gateway = view.get(gateways, textAt(parent, 'namespace') ?? object.metadata.namespace, textAt(parent, 'name') ?? '');
    return (gateway && routeAddresses(object, parent, gateway, entrance)) ?? [];
  });
}
