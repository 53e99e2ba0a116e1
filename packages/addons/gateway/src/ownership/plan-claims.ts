import { allowsNamespace } from '@flotilla/api';
import { type HostClaim, hostClaim } from '@flotilla/controller-kit';
import type { LabelsOf } from '../gateway-api/attachment.js';
import type { Plan } from '../gateway-api/plan.js';
import { isSharedEntry } from '../routing/rule.js';

/**
 * The claims of the Gateways on the shared address. A listener keeps its hostname while its certificate is missing. One without
 * a hostname reserves those of its routes. A ListenerSet claims for the namespace of the Gateway that admitted it.
 */
export function planClaims({ gateways, routes }: Plan, labelsOf: LabelsOf): readonly HostClaim[] {
  const reservations = new Map<object, HostClaim>();
  const claims: HostClaim[] = [];
  for (const { gateway, allListeners } of gateways) {
    for (const one of allListeners.filter(
      ({ isAccepted, entries }) => isAccepted && entries.some(({ id }) => isSharedEntry(id)),
    )) {
      const { uid, age } = hostClaim(one.parent.kind, one.parent, one.hostname, 'listener');
      const claim = { ...hostClaim('Gateway', gateway, one.hostname, 'listener'), uid, age };
      const allowed = one.listener.allowedRoutes?.namespaces ?? {};
      reservations.set(one, { ...claim, admits: (namespace) => allowsNamespace(allowed, one.parent, namespace, labelsOf) });
      if (one.listener.protocol === 'HTTPS') claims.push({ ...claim, use: 'certificate' });
    }
  }
  for (const { kind, route, parents } of routes) {
    for (const { listener, hosts } of parents.flatMap(({ attached }) => attached.attachments)) {
      const reservation = reservations.get(listener);
      if (reservation?.host !== '') continue;
      const { uid, age } = hostClaim(kind, route, '', 'listener');
      for (const host of hosts.filter(Boolean)) claims.push({ ...reservation, host, uid, age });
    }
  }
  return [...reservations.values(), ...claims];
}
