import { type Endpoint, type EndpointSlice, equalJson, type Persisted, resourceTypes, type Service } from '@flotilla/api';
import { controllerReference } from '@flotilla/controller-kit';
import { addressTypesOf, type EndpointGroup } from './plan.js';
import { withTriggerTime } from './trigger-times.js';

export const serviceNameLabel = 'kubernetes.io/service-name';
export const managedByLabel = 'endpointslice.kubernetes.io/managed-by';
const manager = 'endpointslice-controller.k8s.io';
export const headlessLabel = 'service.kubernetes.io/headless';

/** Kubernetes' default for `--max-endpoints-per-slice`. */
const endpointsPerSliceMax = 100;

export interface SlicePlan {
  readonly create: readonly EndpointSlice[];
  readonly update: readonly Persisted<EndpointSlice>[];
  readonly delete: readonly Persisted<EndpointSlice>[];
}

/** Whether this controller manages the slice. Users and other controllers may add their own. */
export function isOurs(slice: EndpointSlice): boolean {
  return slice.metadata.labels?.[managedByLabel] === manager;
}

/**
 * Distributes endpoints over slices. An endpoint stays in its slice, which minimizes writes and
 * watch traffic.
 */
export function planSlices(
  service: Persisted<Service>,
  groups: readonly EndpointGroup[],
  existing: readonly Persisted<EndpointSlice>[],
  triggerTime?: string,
): SlicePlan {
  // A Service without endpoints gets a placeholder slice, which shows that it has been synced.
  const wanted = addressTypesOf(service).flatMap((addressType) => {
    const some = groups.filter((group) => group.addressType === addressType);
    return some.length > 0 ? some : [{ addressType, ports: [], endpoints: [] }];
  });
  const plan = {
    create: [] as EndpointSlice[],
    update: [] as Persisted<EndpointSlice>[],
    delete: [] as Persisted<EndpointSlice>[],
  };
  const unused = new Set(existing);
  const names = new Set(existing.map(({ metadata }) => metadata.name));
  for (const group of wanted) {
    const reusable = [...unused].filter((slice) => fits(slice, group));
    const fills = fill(group.endpoints, reusable);
    for (const [i, endpoints] of fills.entries()) {
      const slice = reusable[i];
      if (endpoints.length === 0 && (i > 0 || group.endpoints.length > 0)) continue;
      if (slice === undefined) {
        plan.create.push(newSlice(service, group, endpoints, names, triggerTime));
        continue;
      }
      unused.delete(slice);
      const labels = labelsOf(service);
      if (equalJson(slice.endpoints ?? [], endpoints) && equalJson(slice.metadata.labels, labels)) continue;
      const annotations = withTriggerTime(slice.metadata.annotations, triggerTime);
      plan.update.push({ ...slice, metadata: { ...slice.metadata, labels, annotations }, endpoints });
    }
  }
  plan.delete.push(...unused);
  return plan;
}

function fits(slice: EndpointSlice, group: EndpointGroup): boolean {
  return slice.addressType === group.addressType && equalJson(slice.ports ?? [], group.ports);
}

/** @returns the endpoints of each existing slice, followed by those of new slices */
function fill(endpoints: readonly Endpoint[], slices: readonly EndpointSlice[]): Endpoint[][] {
  const byUid = new Map(endpoints.map((endpoint) => [endpoint.targetRef?.uid, endpoint]));
  const fills = slices.map((slice) => {
    const kept: Endpoint[] = [];
    for (const { targetRef } of slice.endpoints ?? []) {
      const endpoint = byUid.get(targetRef?.uid);
      if (endpoint === undefined) continue;
      byUid.delete(targetRef?.uid);
      kept.push(endpoint);
    }
    return kept;
  });
  // Fill the fullest first, so that nearly empty slices drain and are deleted.
  const bySize = [...fills].sort((a, b) => b.length - a.length);
  for (const endpoint of byUid.values()) {
    let room = bySize.find((one) => one.length < endpointsPerSliceMax);
    if (room === undefined) {
      room = [];
      fills.push(room);
      bySize.push(room);
    }
    room.push(endpoint);
  }
  if (fills.length === 0) fills.push([]);
  return fills;
}

/** The name is deterministic, which makes the create idempotent. */
function newSlice(
  service: Persisted<Service>,
  group: EndpointGroup,
  endpoints: readonly Endpoint[],
  names: Set<string>,
  triggerTime: string | undefined,
): EndpointSlice {
  let name = '';
  for (let ordinal = 0; name === '' || names.has(name); ordinal++) {
    name = `${service.metadata.name}-${nameHash([service.metadata.uid, group.addressType, group.ports, ordinal])}`;
  }
  names.add(name);
  const { namespace } = service.metadata;
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      name,
      generateName: `${service.metadata.name}-`,
      ...(namespace !== undefined && { namespace }),
      labels: labelsOf(service),
      annotations: withTriggerTime(undefined, triggerTime),
      ownerReferences: [controllerReference(service, resourceTypes.services)],
    },
    addressType: group.addressType,
    ports: group.ports,
    endpoints,
  };
}

function labelsOf(service: Persisted<Service>): Readonly<Record<string, string>> {
  return {
    ...service.metadata.labels,
    ...(service.spec?.clusterIP === 'None' && { [headlessLabel]: '' }),
    [serviceNameLabel]: service.metadata.name,
    [managedByLabel]: manager,
  };
}

/** Five characters of an FNV-1a hash. */
export function nameHash(parts: readonly unknown[]): string {
  let hash = 0x811c9dc5;
  for (const char of JSON.stringify(parts)) hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193) >>> 0;
  return hash.toString(36).padStart(7, '0').slice(-5);
}
