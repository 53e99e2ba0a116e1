import { type EndpointSlice, internalAddresses, type Node, type Persisted, resourceTypes } from '@flotilla/api';
import type { View } from '../view.ts';

export type Endpoint = NonNullable<EndpointSlice['endpoints']>[number];

export function slicesOf(view: View, namespace: string, service: string): readonly Persisted<EndpointSlice>[] | undefined {
  return view
    .list(resourceTypes.endpointSlices, namespace)
    ?.filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === service);
}

export function endpointsOf(view: View, namespace: string, service: string): EndpointSlice['endpoints'] | undefined {
  return slicesOf(view, namespace, service)?.flatMap(({ endpoints }) => endpoints ?? []);
}

/** The addresses of a Service's ready endpoints. */
export function readyAddresses(view: View, namespace: string, service: string): readonly string[] | undefined {
  return endpointsOf(view, namespace, service)?.flatMap(({ addresses, conditions }) =>
    conditions?.ready === false ? [] : (addresses[0] ?? []),
  );
}

/** The node on which an add-on's process listens, unless its host is no Node. */
export function nodeOfEndpoint(view: View, { addresses, nodeName }: Endpoint): Persisted<Node> | undefined {
  const isHost = (node: Node) => node.metadata.name === nodeName || internalAddresses(node).includes(addresses[0] ?? '');
  return view.list(resourceTypes.nodes)?.find(isHost);
}
