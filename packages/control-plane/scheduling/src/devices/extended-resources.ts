import {
  type Container,
  type ContainerExtendedResourceRequest,
  type DeviceClass,
  type DeviceRequest,
  deviceClassFor,
  draNames,
  isDeviceResource,
  type Node,
  type Persisted,
  type Pod,
  quantityValue,
  type ResourceClaim,
} from '@flotilla/api';

/** The claim through which a pod gets its extended resources, and which container gets which of its requests. */
export interface ExtendedClaim {
  readonly claim: ResourceClaim;
  readonly requestMappings: readonly ContainerExtendedResourceRequest[];
}

interface Need {
  readonly container: string;
  readonly position: number;
  readonly request: string;
  readonly count: number;
  /** An init container that has finished before later containers start. */
  readonly isBrief: boolean;
}

const containersOf = ({ spec }: Pod): readonly Container[] => [...(spec.initContainers ?? []), ...spec.containers];

/** The pod's extended resources that a DeviceClass could provide. */
export function deviceResourcesOf(pod: Pod): readonly string[] {
  const names: string[] = [];
  for (const { resources: { requests = {} } = {} } of containersOf(pod))
    for (const name in requests) if (isDeviceResource(name) && quantityValue(requests[name] ?? 0) > 0) names.push(name);
  return names.length === 0 ? names : [...new Set(names)].sort();
}

/** Returns undefined if the pod needs no such claim on this node. A node's device plugin has precedence over a DeviceClass. */
export function extendedClaimOn(node: Node, pod: Persisted<Pod>, classes: readonly DeviceClass[]): ExtendedClaim | undefined {
  const requests: DeviceRequest[] = [];
  const requestMappings: ContainerExtendedResourceRequest[] = [];
  for (const resourceName of deviceResourcesOf(pod)) {
    const deviceClassName = deviceClassFor(resourceName, classes)?.metadata.name;
    if (deviceClassName === undefined || quantityValue(node.status?.allocatable?.[resourceName] ?? 0) > 0) continue;
    const { counts, uses } = shareDevices(needsOf(pod, resourceName));
    for (const [name, count] of counts)
      requests.push({ name, exactly: { deviceClassName, allocationMode: 'ExactCount', count } });
    for (const [containerName, requestName] of uses) requestMappings.push({ containerName, resourceName, requestName });
  }
  if (requests.length === 0) return undefined;
  const { name, namespace = '', uid } = pod.metadata;
  const metadata = {
    namespace,
    generateName: `${name.slice(0, 38).replace(/\.$/, '')}-extended-resources-`,
    annotations: { [draNames.extendedClaimAnnotation]: 'true' },
    finalizers: [draNames.finalizer],
    ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid, controller: true }],
  };
  const claim = { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaim', metadata, spec: { devices: { requests } } };
  return { claim, requestMappings };
}

/** Drivers see the names of requests, so they are those of Kubernetes. */
function needsOf(pod: Pod, resource: string): readonly Need[] {
  return containersOf(pod).flatMap(({ name, resources: { requests = {} } = {}, restartPolicy }, position) => {
    const count = quantityValue(requests[resource] ?? 0);
    const request = `container-${position}-request-${Object.keys(requests).sort().indexOf(resource)}`;
    const isBrief = position < (pod.spec.initContainers ?? []).length && restartPolicy !== 'Always';
    return count > 0 ? { container: name, position, request, count, isBrief } : [];
  });
}

/**
 * Each long-running container gets a request of its own. An init container borrows those of later containers, and all init
 * containers share one more request for what they still lack.
 */
function shareDevices(needs: readonly Need[]) {
  const lasting = needs.filter(({ isBrief }) => !isBrief);
  const counts = new Map(lasting.map(({ request, count }) => [request, count]));
  const uses = lasting.map(({ container, request }) => [container, request] as const);
  const shortfalls: Need[] = [];
  for (const need of needs.filter(({ isBrief }) => isBrief)) {
    let lacking = need.count;
    for (const later of lasting.filter(({ position }) => position > need.position)) {
      if (lacking > 0) uses.push([need.container, later.request]);
      lacking -= later.count;
    }
    if (lacking > 0) shortfalls.push({ ...need, count: lacking });
  }
  const [largest] = shortfalls.toSorted((a, b) => b.count - a.count);
  if (largest === undefined) return { counts, uses };
  counts.set(largest.request, largest.count);
  return { counts, uses: [...uses, ...shortfalls.map(({ container }) => [container, largest.request] as const)] };
}
