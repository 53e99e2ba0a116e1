import type { Node, Service } from '@flotilla/api';

/**
 * Constants of the node load balancer, which serves LoadBalancer Services on the nodes' own addresses. Its
 * controller, the Service proxies and the gateways share them.
 */
export const nodeLoadBalancer = {
  /** The Service condition that tells proxies to serve the ports in the Service's status. */
  condition: 'flotilla.local/NodeLoadBalancer',
  /** A Node with this label serves no LoadBalancer Service on its addresses. */
  exclusionLabel: 'flotilla.local/exclude-from-node-load-balancer',
  /**
   * The Service proxy's HTTP endpoint that returns the original client address of a connection that its node
   * has masqueraded.
   */
  clientLookup: { port: 10_256, path: '/original-client' },
} as const;

export function isServedOnNodes({ spec, status }: Service): boolean {
  const condition = status?.conditions?.find(({ type }) => type === nodeLoadBalancer.condition);
  return spec.type === 'LoadBalancer' && condition?.status === 'True';
}

/** Returns the ports, such as `443/TCP`, that a LoadBalancer Service occupies on the nodes' addresses. */
export function portsHeldOnNodes(service: Service): readonly string[] {
  return isServedOnNodes(service) ? (service.status?.loadBalancer?.ingress?.[0]?.ports ?? []).map(portKey) : [];
}

/** Formats a port and its protocol as a key, such as `443/TCP`. */
export function portKey({ port, protocol = 'TCP' }: { readonly port: number; readonly protocol?: string | undefined }): string {
  return `${port}/${protocol}`;
}

export function servesLoadBalancers({ metadata }: Node): boolean {
  return metadata.labels?.[nodeLoadBalancer.exclusionLabel] === undefined;
}
