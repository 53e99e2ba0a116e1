import {
  type Endpoint,
  type EndpointAddress,
  type EndpointSlice,
  type EndpointSubset,
  type Endpoints,
  equalJson,
  type Persisted,
  resourceTypes,
  type Service,
} from '@flotilla/api';
import { controllerReference } from '@flotilla/controller-kit';
import { managedByLabel, nameHash, type SlicePlan, serviceNameLabel } from '../endpointslice/slices.js';

export const mirrorManager = 'endpointslicemirroring-controller.k8s.io';

/** Kubernetes' default for `--mirroring-max-endpoints-per-subset`. */
const endpointsPerSubsetMax = 1_000;
const notCopied = ['kubectl.kubernetes.io/last-applied-configuration', 'endpoints.kubernetes.io/last-change-trigger-time'];

/**
 * Whether to mirror these Endpoints: they are managed manually, for a Service without a selector.
 */
export function isMirrored(endpoints: Endpoints, service: Service | undefined): boolean {
  const { labels, annotations } = endpoints.metadata;
  const skipped = labels?.['endpointslice.kubernetes.io/skip-mirror'] === 'true';
  const isLock = annotations?.['control-plane.alpha.kubernetes.io/leader'] !== undefined;
  return !skipped && !isLock && service !== undefined && Object.keys(service.spec?.selector ?? {}).length === 0;
}

/** Plans one slice per subset and address type. */
export function planMirror(endpoints: Persisted<Endpoints>, existing: readonly Persisted<EndpointSlice>[]): SlicePlan {
  const wanted = (endpoints.subsets ?? []).flatMap((subset, index) =>
    (['IPv4', 'IPv6'] as const).flatMap((addressType) => sliceOf(endpoints, subset, index, addressType)),
  );
  const old = new Map(existing.map((slice) => [slice.metadata.name, slice]));
  const create: EndpointSlice[] = [];
  const update: Persisted<EndpointSlice>[] = [];
  for (const slice of wanted) {
    const before = old.get(slice.metadata.name ?? '');
    old.delete(slice.metadata.name ?? '');
    const { labels = {}, annotations = {} } = slice.metadata;
    if (before === undefined) create.push(slice);
    else if (!equalJson(contentOf(before), contentOf(slice))) {
      update.push({ ...before, ...slice, metadata: { ...before.metadata, labels, annotations } });
    }
  }
  return { create, update, delete: [...old.values()] };
}

function contentOf({ metadata, ports, endpoints }: EndpointSlice): unknown {
  return [metadata.labels ?? {}, metadata.annotations ?? {}, ports ?? [], endpoints ?? []];
}

function sliceOf(
  owner: Persisted<Endpoints>,
  { addresses = [], notReadyAddresses = [], ports = [] }: EndpointSubset,
  index: number,
  addressType: 'IPv4' | 'IPv6',
): readonly EndpointSlice[] {
  const ofType = ({ ip }: EndpointAddress) => ip.includes(':') === (addressType === 'IPv6');
  const endpoints = [
    ...addresses.filter(ofType).map((address) => endpointOf(address, true)),
    ...notReadyAddresses.filter(ofType).map((address) => endpointOf(address, false)),
  ].slice(0, endpointsPerSubsetMax);
  if (endpoints.length === 0) return [];
  const { name, namespace, uid, labels, annotations = {} } = owner.metadata;
  const copied = Object.entries(annotations).filter(([annotation]) => !notCopied.includes(annotation));
  return [
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: {
        name: `${name}-${nameHash([uid, addressType, index])}`,
        generateName: `${name}-`,
        ...(namespace !== undefined && { namespace }),
        labels: { ...labels, [serviceNameLabel]: name, [managedByLabel]: mirrorManager },
        ...(copied.length > 0 && { annotations: Object.fromEntries(copied) }),
        ownerReferences: [controllerReference(owner, resourceTypes.endpoints)],
      },
      addressType,
      ports: ports.map((port) => ({ ...port, name: port.name ?? '', protocol: port.protocol ?? 'TCP' })),
      endpoints,
    },
  ];
}

function endpointOf({ ip, hostname, nodeName, targetRef }: EndpointAddress, ready: boolean): Endpoint {
  return {
    addresses: [ip],
    conditions: { ready },
    ...(hostname !== undefined && { hostname }),
    ...(nodeName !== undefined && { nodeName }),
    ...(targetRef !== undefined && { targetRef }),
  };
}
