import { isIP } from 'node:net';
import {
  addressAt,
  ascending,
  type Cidr,
  cidrContains,
  cidrText,
  type Ip,
  type IpFamily,
  type Ipv4Range,
  ipOf,
  isIpv4,
  networkOf,
  parseCidr,
  type Subnet,
  subnetOf,
} from '@flotilla/base';

export { familyOf, type IpFamily, isInCidr } from '@flotilla/base';

/** nft keywords and the multicast CIDR of each IP family. */
export const nftFamilyKeywords = {
  IPv4: { table: 'ip', address: 'ipv4_addr', multicast: '224.0.0.0/4' },
  IPv6: { table: 'ip6', address: 'ipv6_addr', multicast: 'ff00::/8' },
} as const;

/** @returns undefined if the text is not an IP address */
export function ipFamily(address: string): IpFamily | undefined {
  const version = isIP(address);
  if (version === 0) return undefined;
  return version === 4 ? 'IPv4' : 'IPv6';
}

/**
 * Returns the CIDRs of one family without those contained in another, since nft rejects overlaps.
 */
export function widestRanges(texts: readonly string[], family: IpFamily): readonly Subnet[] {
  const version = family === 'IPv4' ? 4 : 6;
  const ranges = texts.flatMap((text) => parseCidr(text) ?? []).filter((range) => range.family === version);
  const sorted = ranges.map(networkOf).sort((a, b) => ascending(a.value, b.value) || a.prefix - b.prefix);
  const widest: Cidr[] = [];
  for (const range of sorted) {
    const last = widest.at(-1);
    if (last === undefined || !cidrContains(last, range)) widest.push(range);
  }
  return widest.map((range) => subnetOf(cidrText(range)));
}

/** The CIDR's network address, which the API server never allocates to a Service. */
export function firstAddress(range: Ipv4Range): Ip {
  return ipOf(addressAt(range, 0));
}

/** All of 127.0.0.0/8 is local to every Linux host, without root. */
export function isLoopback(address: string): boolean {
  return isIpv4(address) ? address.startsWith('127.') : address === '::1';
}

/** Whether binding the address would listen on all addresses of the host. */
export function isUnspecified(address: Ip): boolean {
  return address === '0.0.0.0' || address === '::';
}
