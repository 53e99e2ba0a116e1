import { type EndpointSlice, type Persisted, resourceTypes } from '@flotilla/api';
import type { View } from '../view.ts';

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
