import type { LoadBalancerIngress, Persisted, Service } from '@flotilla/api';
import { familyOf, ipFamilies, parseIp, SetMap } from '@flotilla/base';
import { keyOf } from '@flotilla/client';

/** A Service's desired load balancer status; `none` if no address has all of its ports free. */
type Change = { readonly ingress: readonly LoadBalancerIngress[] } | 'none';

/**
 * Assigns each LoadBalancer Service a pool address of each of its IP families, on which its ports are free. Existing
 * assignments are kept, and older Services are served first. Returns the changes by
 * `namespace/name`.
 * @param isUnchanged whether a Service already holds all of its ports; if so, it wins a conflict regardless of age
 * @param isShared whether a Service may get another namespace's address without naming it in `loadBalancerIP`
 */
export function planAddresses(
  services: readonly Persisted<Service>[],
  pool: readonly string[],
  isUnchanged: (service: Persisted<Service>) => boolean = () => false,
  isShared = false,
): ReadonlyMap<string, Change> {
  const plans = ipFamilies.map((family) => {
    const addresses = pool.filter((address) => familyOf(address) === family);
    return assignFrom(addresses, services.filter(isServed), isUnchanged, isShared);
  });
  const changes = new Map<string, Change>();
  for (const service of services.toSorted(byAge)) {
    const current = addressesOf(service);
    const ordered = service.spec.ipFamilies?.[0] === 'IPv6' ? plans.toReversed() : plans;
    const wanted = ordered.flatMap((assigned) => assigned.get(service) ?? []);
    if (!isServed(service)) {
      // Clears the status of a former or terminating LoadBalancer Service, unless it sets `loadBalancerClass`.
      if (service.spec.loadBalancerClass === undefined && pool.includes(current[0] ?? ''))
        changes.set(keyOf(service), { ingress: [] });
    } else if (!wanted.some((address) => address === (requestedIp(service) ?? address))) changes.set(keyOf(service), 'none');
    else if (wanted.join() !== current.join()) changes.set(keyOf(service), { ingress: wanted.map(ingressOf) });
  }
  return changes;
}

/** @param pool addresses of one family */
function assignFrom(
  pool: readonly string[],
  services: readonly Persisted<Service>[],
  isUnchanged: (service: Persisted<Service>) => boolean,
  isShared: boolean,
): ReadonlyMap<Service, string> {
  const taken = new Set<string>();
  const placesOf = (address: string, { spec }: Service) =>
    (spec.ports ?? []).map(({ protocol = 'TCP', port }) => `${protocol} ${address}:${port}`);
  const isFree = (address: string, service: Service) => placesOf(address, service).every((place) => !taken.has(place));

  const assigned = new Map<Service, string>();
  const namespaces = new SetMap<string, string | undefined>();
  const mayJoin = (address: string, service: Service) =>
    isShared ||
    address === requestedIp(service) ||
    [...namespaces.get(address)].every((namespace) => namespace === service.metadata.namespace);
  const take = (candidates: readonly string[], service: Service) => {
    const address = candidates.find((candidate) => isWanted(candidate, service) && isFree(candidate, service));
    if (address === undefined) return;
    assigned.set(service, address);
    namespaces.add(address, service.metadata.namespace);
    for (const place of placesOf(address, service)) taken.add(place);
  };

  const sorted = services.toSorted(byAge);
  const ordered = [...sorted.filter(isUnchanged), ...sorted.filter((service) => !isUnchanged(service))];
  for (const service of ordered)
    take(
      addressesOf(service).filter((address) => pool.includes(address)),
      service,
    );

  for (const service of ordered)
    if (!assigned.has(service))
      take(
        pool.filter((address) => mayJoin(address, service)),
        service,
      );
  return assigned;
}

function byAge(a: Persisted<Service>, b: Persisted<Service>): number {
  const age = (service: Persisted<Service>) => `${service.metadata.creationTimestamp} ${keyOf(service)}`;
  return age(a) < age(b) ? -1 : 1;
}

function addressesOf({ status }: Service): readonly string[] {
  return (status?.loadBalancer?.ingress ?? []).map(({ ip = '' }) => ip);
}

export function isServed({ metadata, spec }: Persisted<Service>): boolean {
  return spec.type === 'LoadBalancer' && spec.loadBalancerClass === undefined && metadata.deletionTimestamp === undefined;
}

function requestedIp({ spec: { loadBalancerIP = '' } }: Service): string | undefined {
  return loadBalancerIP === '' ? undefined : (parseIp(loadBalancerIP) ?? loadBalancerIP);
}

/** `loadBalancerIP` applies to its own family. A proxied address serves any family. */
function isWanted(address: string, service: Service): boolean {
  const requested = requestedIp(service) ?? address;
  const family = familyOf(address);
  const hasFamily = (service.spec.ipFamilies ?? ['IPv4']).includes(family) || ingressOf(address).ipMode === 'Proxy';
  return hasFamily && (requested === address || familyOf(requested) !== family);
}

/**
 * Builds a Service's ingress status. A loopback address has `ipMode: Proxy`, because this machine forwards it
 * to node ports. The nodes serve any other address directly, as a VIP.
 */
function ingressOf(ip: string): LoadBalancerIngress {
  return { ip, ipMode: ip.startsWith('127.') ? 'Proxy' : 'VIP' };
}
