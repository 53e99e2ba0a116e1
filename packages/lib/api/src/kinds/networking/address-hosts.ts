/**
 * An Ingress cannot have an IP address as its host, so a name stands for it: `ip-203-0-113-11-address`. That name is owned and shared
 * like any other. It has no dot, so no wildcard covers it, and no CA certifies it.
 */

import { parseIp } from '@flotilla/base';

/**
 * @param address an IPv6 address may be in brackets
 * @returns the host that stands for it; undefined if it is no IP address
 */
export function hostOfAddress(address: string): string | undefined {
  const ip = parseIp(address.replace(/^\[(.*:.*)\]$/, '$1'));
  return ip === undefined ? undefined : `ip-${ip.replaceAll(/[.:]/g, '-')}-address`;
}

/** @returns the IP address for which a host stands; undefined for any other host */
export function addressOfHost(host: string): string | undefined {
  const [, dashed] = /^ip-([\da-f-]+)-address$/.exec(host) ?? [];
  if (dashed === undefined) return undefined;
  return [dashed.replaceAll('-', '.'), dashed.replaceAll('-', ':')].find((address) => hostOfAddress(address) === host);
}
