import type { Endpoint, EndpointAddress, EndpointSubset, Endpoints, Persisted, Service } from '@flotilla/api';
import type { EndpointGroup } from './plan.js';
import { headlessLabel } from './slices.js';
import { withTriggerTime } from './trigger-times.js';

const managedByLabel = 'endpoints.kubernetes.io/managed-by';
const manager = 'endpoint-controller';

/** An Endpoints object is truncated to this many addresses, as in Kubernetes. Slices are not. */
const addressesMax = 1_000;

/** Builds the legacy Endpoints object, which omits terminating pods and has one address family. */
export function endpointsObject(service: Persisted<Service>, groups: readonly EndpointGroup[], triggerTime?: string): Endpoints {
  const { name, namespace, labels } = service.metadata;
  const family = groups[0]?.addressType ?? 'IPv4';
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: {
      name,
      ...(namespace !== undefined && { namespace }),
      labels: { ...labels, ...(service.spec?.clusterIP === 'None' && { [headlessLabel]: '' }), [managedByLabel]: manager },
      annotations: withTriggerTime(undefined, triggerTime),
    },
    subsets: groups.filter(({ addressType }) => addressType === family).flatMap((group) => subsetOf(service, group)),
  };
}

function subsetOf(service: Service, { ports, endpoints }: EndpointGroup): EndpointSubset[] {
  const published = service.spec?.publishNotReadyAddresses === true;
  const shown = endpoints.filter(({ conditions }) => published || conditions?.terminating !== true).slice(0, addressesMax);
  if (shown.length === 0) return [];
  const ready = shown.filter(({ conditions }) => conditions?.ready === true).map(addressOf);
  const notReady = shown.filter(({ conditions }) => conditions?.ready !== true).map(addressOf);
  const named = ports.map(({ name, ...port }) => (name === undefined || name === '' ? port : { name, ...port }));
  return [
    {
      ...(ready.length > 0 && { addresses: sorted(ready) }),
      ...(notReady.length > 0 && { notReadyAddresses: sorted(notReady) }),
      ...(named.length > 0 && { ports: named }),
    },
  ];
}

function addressOf({ addresses, hostname, nodeName, targetRef }: Endpoint): EndpointAddress {
  return {
    ip: addresses[0] ?? '',
    ...(hostname !== undefined && { hostname }),
    ...(nodeName !== undefined && { nodeName }),
    ...(targetRef !== undefined && { targetRef }),
  };
}

function sorted(addresses: readonly EndpointAddress[]): readonly EndpointAddress[] {
  return [...addresses].sort((a, b) => a.ip.localeCompare(b.ip, 'en', { numeric: true }));
}
