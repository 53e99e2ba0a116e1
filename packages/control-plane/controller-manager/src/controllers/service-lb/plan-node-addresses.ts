import type { LoadBalancerIngress, Node, Persisted, Pod, Service } from '@flotilla/api';
import { isLost } from '@flotilla/api';
import { compareText, familyOf, isInCidr, isStandardAddress } from '@flotilla/base';
import {
  gatewayIpv6Addresses,
  isGatewayService,
  keyOf,
  nodeLoadBalancer,
  portKey,
  portsHeldOnNodes,
  servesLoadBalancers,
} from '@flotilla/client';
import { isPublicAddress } from '@flotilla/system';

export interface NodeAddressInputs {
  readonly services: readonly Persisted<Service>[];
  readonly nodes: readonly Node[];
  /** The ports of the cluster's own processes, by `portKey`. */
  readonly reservedPorts: readonly string[];
  podsWithHostPort(port: string): readonly Persisted<Pod>[];
  /** The names of the nodes that have a ready endpoint of a Service. */
  endpointNodes(service: Persisted<Service>): readonly string[];
}

export interface Assignment {
  /** The Service's `status.loadBalancer.ingress`. Empty if the Service stays pending. */
  readonly ingress: readonly LoadBalancerIngress[];
  readonly problem?: { readonly reason: string; readonly message: string };
}

/** The maximum number of port conflicts to list in a condition's message. */
const conflictsShown = 3;

/**
 * Gives each port of the nodes to one LoadBalancer Service. A Service keeps the ports that it holds,
 * and gets new ones only if all of them are free. Older Services choose first.
 */
export function planNodeAddresses(inputs: NodeAddressInputs): ReadonlyMap<Service, Assignment> {
  const age = (service: Persisted<Service>) => `${service.metadata.creationTimestamp} ${keyOf(service)}`;
  const services = inputs.services.filter(needsLoadBalancer).sort((a, b) => compareText(age(a), age(b)));
  const owners = new Map(inputs.reservedPorts.map((port) => [port, "the cluster's own processes"]));
  for (const service of services) {
    const held = portsHeldOnNodes(service);
    for (const port of portsOf(service)) if (held.includes(port) && !owners.has(port)) owners.set(port, ownerName(service));
  }
  return new Map(services.map((service) => [service, assign(service, owners, inputs)]));
}

/** The hostPorts that a pod occupies on its node, by `portKey`. */
export function hostPortsOf({ spec, status }: Pod): readonly string[] {
  if (!spec.nodeName || status?.phase === 'Succeeded' || status?.phase === 'Failed') return [];
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...spec.containers, ...sidecars]
    .flatMap(({ ports = [] }) => ports)
    .filter(({ hostIP = '' }) => !hostIP.startsWith('127.'))
    .flatMap(({ hostPort, protocol }) => (hostPort ? portKey({ port: hostPort, protocol }) : []));
}

/** Whether a node is Ready, and neither lost nor about to be removed. */
export function isReady(node: Node): boolean {
  const { metadata, spec, status } = node;
  if (isLost(node)) return false;
  if (metadata.deletionTimestamp !== undefined || spec?.taints?.some(({ key }) => key === 'ToBeDeletedByClusterAutoscaler'))
    return false;
  return status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
}

/**
 * Assigns node addresses and ports to one LoadBalancer Service.
 * @param owners the owner of each port; the Service's new ports are added to it
 */
function assign(service: Persisted<Service>, owners: Map<string, string>, inputs: NodeAddressInputs): Assignment {
  if (service.spec.loadBalancerIP)
    return pending('NoAddressPool', 'spec.loadBalancerIP needs an address pool; remove it to use the addresses of the nodes');
  const candidates = inputs.nodes.filter(servesLoadBalancers);
  if (candidates.length === 0)
    return pending('NoNodes', `no node can serve it; add one without the label ${nodeLoadBalancer.exclusionLabel}`);
  const families = service.spec.ipFamilies ?? ['IPv4'];
  const addressesOn = (nodes: readonly Node[]) =>
    isGatewayService(service) ? gatewayAddresses(nodes) : publishedAddresses(nodes, families);
  if (addressesOn(candidates).length === 0)
    return pending('NoNodes', `no node has an ${families.join(' or ')} address; give one an address, or change spec.ipFamilies`);

  const name = ownerName(service);
  const conflicts = portsOf(service)
    .filter((port) => (owners.get(port) ?? name) !== name)
    .map((port) => `port ${port} is used by ${owners.get(port)}`);
  if (conflicts.length === 0) for (const port of portsOf(service)) owners.set(port, name);
  const ports = (service.spec.ports ?? [])
    .filter((port) => owners.get(portKey(port)) === name)
    .map(({ port, protocol = 'TCP' }) => ({ port, protocol }));

  const nodes = new Map(candidates.map((node) => [node.metadata.name, node]));
  for (const port of ports.map(portKey))
    for (const pod of inputs.podsWithHostPort(port))
      if (nodes.delete(pod.spec.nodeName)) conflicts.push(`port ${port} of ${pod.spec.nodeName} is used by Pod ${keyOf(pod)}`);

  const addresses = ports.length === 0 ? [] : addressesOn(healthiest([...nodes.values()], service, inputs));
  // Use ipMode Proxy. Nodes report these addresses themselves, so with ipMode VIP a node could make every
  // proxy intercept traffic to any address.
  const ingress = addresses.map((ip) => ({ ip, ipMode: 'Proxy' as const, ports }));
  if (conflicts.length === 0) return { ingress };
  const message = `${conflicts.sort().slice(0, conflictsShown).join(', ')}; free the port or choose another one`;
  return { ingress, problem: { reason: 'PortConflict', message } };
}

/**
 * Filters out unhealthy nodes, but never all of them, because a Service without addresses would
 * lose its ports.
 */
function healthiest(nodes: readonly Node[], service: Persisted<Service>, inputs: NodeAddressInputs): readonly Node[] {
  const ready = nodes.some(isReady) ? nodes.filter(isReady) : nodes;
  if (service.spec.externalTrafficPolicy !== 'Local') return ready;
  const names = new Set(inputs.endpointNodes(service));
  const withEndpoints = ready.filter(({ metadata }) => names.has(metadata.name ?? ''));
  return withEndpoints.length > 0 ? withEndpoints : ready;
}

/**
 * Returns the nodes' external addresses. Internal ones are only a fallback, to keep them out of DNS records; but a global IPv6
 * address is behind no NAT, so it is external too.
 */
function publishedAddresses(nodes: readonly Node[], families: readonly string[]): readonly string[] {
  const ofType = (wanted: string, family: string) =>
    nodes.flatMap(
      ({ status }) =>
        status?.addresses?.find(
          ({ type, address }) => type === wanted && isStandardAddress(address) && familyOf(address) === family,
        )?.address ?? [],
    );
  const hasExternal = families.some((family) => ofType('ExternalIP', family).length > 0);
  return families.flatMap((family) => {
    const external = ofType('ExternalIP', family);
    const internal = ofType('InternalIP', family).filter((address) => !hasExternal || isInCidr(address, '2000::/3'));
    return [...new Set(external.length > 0 ? external : internal)].sort();
  });
}

/** Every address on which the nodes serve the gateway, but no private one beside external ones. */
function gatewayAddresses(nodes: readonly Node[]): readonly string[] {
  const ipv4 = (wanted: string) =>
    nodes
      .flatMap(({ status }) => status?.addresses ?? [])
      .filter(({ type, address }) => type === wanted && isStandardAddress(address) && familyOf(address) === 'IPv4')
      .map(({ address }) => address);
  const external = ipv4('ExternalIP');
  const internal = ipv4('InternalIP').filter((address) => external.length === 0 || isPublicAddress(address));
  const ipv6 = nodes.flatMap(gatewayIpv6Addresses).filter((address) => external.length === 0 || isInCidr(address, '2000::/3'));
  return [...new Set([...external.sort(), ...internal.sort(), ...ipv6.sort()])];
}

function needsLoadBalancer({ metadata, spec }: Service): boolean {
  return spec.type === 'LoadBalancer' && spec.loadBalancerClass === undefined && metadata.deletionTimestamp === undefined;
}

function pending(reason: string, message: string): Assignment {
  return { ingress: [], problem: { reason, message } };
}

function portsOf({ spec }: Service): readonly string[] {
  return (spec.ports ?? []).map(portKey);
}

function ownerName(service: Persisted<Service>): string {
  return `Service ${keyOf(service)}`;
}
