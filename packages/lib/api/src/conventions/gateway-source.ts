import type { KubernetesObject } from '../objects.ts';

/** The address from which pods see the gateway connect. The proxy of the pod's node translates the connections to it. */
export const gatewaySource = {
  /** In Docker's range of private addresses, which applications trust most often, but outside the networks that Docker creates. */
  addresses: { IPv4: '172.16.244.1', IPv6: 'fd00:172:16:244::1' },
  /** On a Service: `private` gives its pods that address, and `node` leaves them an address of the gateway's node. */
  annotation: 'flotilla.local/gateway-source',
  /** This ConfigMap has no data. The default is `private` for the Services that were created since it was. */
  since: { namespace: 'kube-system', name: 'flotilla-gateway-source' },
} as const;

/** @param since the ConfigMap `gatewaySource.since`, if it exists */
export function defaultGatewaySource(service: KubernetesObject, since: KubernetesObject | undefined): 'private' | 'node' {
  const sinceTime = since?.metadata.creationTimestamp;
  return sinceTime !== undefined && (service.metadata.creationTimestamp ?? '') >= sinceTime ? 'private' : 'node';
}
