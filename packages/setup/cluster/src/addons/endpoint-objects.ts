import type { EndpointSlice, Endpoints } from '@flotilla/api';
import { compareText } from '@flotilla/base';
import { addonSliceLabel } from '@flotilla/client';

/** A host that runs an add-on. */
export interface Member {
  readonly address: string;
  /** The host's node name. If it is set, that node's traffic prefers this host. */
  readonly name?: string;
  /** The loopback address that forwards to the host; see `Host.outside`. */
  readonly outside?: string;
}

export function readyAddresses(slice: EndpointSlice | undefined): ReadonlySet<string> {
  const ready = (slice?.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
  return new Set(ready.flatMap(({ addresses }) => addresses));
}

/** @param template the EndpointSlice of the add-on's manifest */
export function sliceOf(template: EndpointSlice, members: readonly Member[], ready: ReadonlySet<string>): EndpointSlice {
  const endpoints = members
    .toSorted((a, b) => compareText(a.address, b.address))
    .map(({ address, name }) => ({
      addresses: [address],
      // Set `serving` explicitly: unset means true, and proxies move UDP flows only off endpoints that are not serving.
      conditions: { ready: ready.has(address), serving: ready.has(address) },
      ...(name !== undefined && { nodeName: name, hints: { forNodes: [{ name }] } }),
    }));
  const labels = { ...template.metadata.labels, [addonSliceLabel.name]: addonSliceLabel.value };
  return { ...template, metadata: { ...template.metadata, labels }, endpoints };
}

/** Converts an EndpointSlice to an Endpoints object, for clients of that older API, such as the Prometheus operator. */
export function endpointsOf(slice: EndpointSlice): Endpoints {
  const { name = '', namespace = '' } = slice.metadata;
  const ready = readyAddresses(slice);
  const all = slice.endpoints.flatMap((endpoint) => endpoint.addresses.map((ip) => ({ ip })));
  const addresses = all.filter(({ ip }) => ready.has(ip));
  const notReadyAddresses = all.filter(({ ip }) => !ready.has(ip));
  const subset = {
    ...(addresses.length > 0 && { addresses }),
    ...(notReadyAddresses.length > 0 && { notReadyAddresses }),
    ports: (slice.ports ?? []).map(({ port = 0, ...rest }) => ({ ...rest, port })),
  };
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: { name, namespace, labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' } },
    subsets: all.length === 0 ? [] : [subset],
  };
}

/**
 * Whether an EndpointSlice already has the wanted labels and endpoints. Of the ports, only that of DNS is compared, so that two
 * Flotilla versions do not overwrite each other during an upgrade.
 */
export function isSameSlice(current: EndpointSlice | undefined, wanted: EndpointSlice): boolean {
  const summary = ({ endpoints }: EndpointSlice) =>
    JSON.stringify(
      (endpoints ?? []).map(({ addresses, conditions, nodeName }) => [
        addresses,
        conditions?.ready,
        conditions?.serving,
        nodeName,
      ]),
    );
  const isSamePort = dnsPortOf(current?.ports) === dnsPortOf(wanted.ports);
  return current !== undefined && hasLabelsOf(current, wanted) && isSamePort && summary(current) === summary(wanted);
}

export function isSameEndpoints(current: Endpoints | undefined, wanted: Endpoints): boolean {
  const summary = ({ subsets = [] }: Endpoints) =>
    JSON.stringify(
      subsets.map(({ addresses = [], notReadyAddresses = [] }) =>
        [addresses, notReadyAddresses].map((list) => list.map(({ ip }) => ip).sort()),
      ),
    );
  const isSamePort = dnsPortOf(current?.subsets?.[0]?.ports) === dnsPortOf(wanted.subsets?.[0]?.ports);
  return current !== undefined && hasLabelsOf(current, wanted) && isSamePort && summary(current) === summary(wanted);
}

function dnsPortOf(ports: readonly { readonly name?: string; readonly port?: number }[] | undefined): number | undefined {
  return ports?.find(({ name }) => name === 'dns')?.port;
}

function hasLabelsOf(current: EndpointSlice | Endpoints, wanted: EndpointSlice | Endpoints): boolean {
  return Object.entries(wanted.metadata.labels ?? {}).every(([name, value]) => current.metadata.labels?.[name] === value);
}
