import type { LoadBalancerIngress, Persisted, Service } from '@flotilla/api';
import { keyOf } from '@flotilla/client';

/** A Service's desired load balancer status; `none` if no address has all of its ports free. */
type Change = { readonly ingress: readonly LoadBalancerIngress[] } | 'none';

/**
 * Assigns each LoadBalancer Service a pool address on which its ports are free. Existing
 * assignments are kept, and older Services are served first. Returns the changes by
 * `namespace/name`.
 * @param isUnchanged whether a Service already holds all of its ports; if so, it wins a conflict regardless of age
 */
export function planAddresses(
  services: readonly Persisted<Service>[],
  pool: readonly string[],
  isUnchanged: (service: Persisted<Service>) => boolean = () => false,
): ReadonlyMap<string, Change> {
  const taken = new Set<string>();
  const placesOf = (address: string, { spec }: Service) =>
    (spec.ports ?? []).map(({ protocol = 'TCP', port }) => `${protocol} ${address}:${port}`);
  const isFree = (address: string, service: Service) => placesOf(address, service).every((place) => !taken.has(place));
  const take = (address: string, service: Service) => {
    for (const place of placesOf(address, service)) taken.add(place);
  };
  const changes = new Map<string, Change>();
  const without: Persisted<Service>[] = [];
  const age = ({ metadata }: Persisted<Service>) => `${metadata.creationTimestamp} ${metadata.namespace}/${metadata.name}`;
  const byAge = [...services].sort((a, b) => (age(a) < age(b) ? -1 : 1));
  for (const service of [...byAge.filter(isUnchanged), ...byAge.filter((one) => !isUnchanged(one))]) {
    const address = service.status?.loadBalancer?.ingress?.[0]?.ip ?? '';
    if (!isServed(service)) {
      // Clears the status of a former or terminating LoadBalancer Service, unless it sets `loadBalancerClass`.
      if (service.spec.loadBalancerClass === undefined && pool.includes(address)) changes.set(keyOf(service), { ingress: [] });
    } else if (pool.includes(address) && isWanted(address, service) && isFree(address, service)) take(address, service);
    else without.push(service);
  }
  for (const service of without) {
    const address = pool.find((one) => isWanted(one, service) && isFree(one, service));
    if (address !== undefined) take(address, service);
    changes.set(keyOf(service), address === undefined ? 'none' : { ingress: [ingressOf(address)] });
  }
  return changes;
}

export function isServed({ metadata, spec }: Persisted<Service>): boolean {
  return spec.type === 'LoadBalancer' && spec.loadBalancerClass === undefined && metadata.deletionTimestamp === undefined;
}

function isWanted(address: string, { spec }: Service): boolean {
  return (spec.loadBalancerIP ?? '') === '' || spec.loadBalancerIP === address;
}

/**
 * Builds a Service's ingress status. A loopback address has `ipMode: Proxy`, because this machine forwards it
 * to node ports. The nodes serve any other address directly, as a VIP.
 */
function ingressOf(ip: string): LoadBalancerIngress {
  return { ip, ipMode: ip.startsWith('127.') ? 'Proxy' : 'VIP' };
}
