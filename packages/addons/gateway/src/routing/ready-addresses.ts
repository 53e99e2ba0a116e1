import type { EndpointSlice } from '@flotilla/api';
import type { Informer } from '@flotilla/client';
import { serviceOf } from './backends.js';

const index = 'readyAddress';
const unreadyIndex = 'unreadyAddress';
const servedIndex = 'servedService';

/**
 * Follows the addresses that EndpointSlices list as ready.
 * @returns a function that checks an address
 */
export function watchReadyAddresses(
  slices: Informer<EndpointSlice>,
  onUnready: (host: string) => void,
): (host: string) => boolean {
  slices.addIndex(index, readyAddressesOf);
  const isReady = (host: string) => slices.byIndex(index, host).length > 0;
  const onChange = (before: EndpointSlice) => {
    for (const host of readyAddressesOf(before)) if (!isReady(host)) onUnready(host);
  };
  slices.addHandler({ updated: onChange, deleted: onChange });
  return isReady;
}

/** @returns a function that checks whether an unready address belongs to a Service that has no ready endpoint */
export function watchLastEndpoints(slices: Informer<EndpointSlice>): (host: string) => boolean {
  slices.addIndex(unreadyIndex, ({ endpoints }) =>
    (endpoints ?? []).flatMap(({ addresses, conditions }) => (conditions?.ready === false ? addresses.slice(0, 1) : [])),
  );
  slices.addIndex(servedIndex, (slice) => (readyAddressesOf(slice).length > 0 ? [serviceOf(slice)] : []));
  return (host) => slices.byIndex(unreadyIndex, host).some((slice) => slices.byIndex(servedIndex, serviceOf(slice)).length === 0);
}

function readyAddressesOf({ endpoints }: EndpointSlice): string[] {
  return (endpoints ?? []).flatMap(({ addresses, conditions }) => (conditions?.ready === false ? [] : addresses.slice(0, 1)));
}
