import {
  addressAt,
  type Cidr,
  cidrContains,
  cidrOf,
  cidrsOverlap,
  cidrText,
  errorMessage,
  familyOf,
  type Ipv4Range,
  ipv4Range,
} from '@flotilla/base';

export { addressAt } from '@flotilla/base';

/**
 * Parses a CIDR flag strictly.
 * @throws RangeError if the text is not an IPv4 CIDR, or has host bits set
 */
export function parseCidr(text: string): Ipv4Range {
  const range = ipv4Range(text);
  if (range.text !== text) throw new RangeError(`${text} has host bits set; use the network address`);
  return range;
}

/** The IPv4 address at an offset in the Service CIDR. */
export function serviceAddress(cidrs: string, offset: number): string {
  const ipv4Cidr = cidrs.replace(/,.*/, '');
  return addressAt(parseCidr(ipv4Cidr), offset);
}

export function isDualStack({ clusterCidr }: { readonly clusterCidr: string }): boolean {
  return clusterCidr.includes(',');
}

/** Whether `wanted` is the same CIDRs as `existing`, or those with IPv6 added. */
export function keepsCidrs(existing: string, wanted: string): boolean {
  return `${wanted},`.startsWith(`${existing},`);
}

/**
 * Checks the pod and Service CIDRs of a cluster: an IPv4 CIDR each, and for dual-stack an IPv6 CIDR after it.
 * @param maskSize the prefix length of a node's IPv6 pod CIDR
 * @throws RangeError that names the flag
 */
export function checkCidrs(pods: CidrFlag, services: CidrFlag, maskSize = 64): void {
  const podRange = ipv6CidrOf(pods, maskSize - 1);
  const serviceRange = ipv6CidrOf(services, 124);
  if (podRange === undefined && serviceRange === undefined) return;
  if (podRange === undefined || serviceRange === undefined)
    throw new RangeError(`dual-stack needs an IPv6 CIDR in both ${pods[0]} and ${services[0]}`);
  if (cidrsOverlap(podRange, serviceRange)) throw new RangeError(`the IPv6 CIDRs of ${pods[0]} and ${services[0]} overlap`);
}

type CidrFlag = readonly [flag: string, text: string];

/** Global and unique local addresses. */
const unicast = ['2000::/3', 'fc00::/7'].map(cidrOf);

/** Checks both CIDRs of a flag, and returns the IPv6 one if there is any. */
function ipv6CidrOf([flag, text]: CidrFlag, prefixMax: number): Cidr | undefined {
  const [first = '', second, ...more] = text.split(',');
  try {
    if (familyOf(first) !== 'IPv4' || familyOf(second ?? '::') !== 'IPv6' || more.length > 0)
      throw new RangeError(`want an IPv4 CIDR, and for dual-stack an IPv6 CIDR after it, not "${text}"`);
    parseCidr(first);
    if (second === undefined) return undefined;

    const cidr = cidrOf(second);
    if (cidrText(cidr) !== second) throw new RangeError(`${second} has host bits or is not canonical; use ${cidrText(cidr)}`);
    if (!unicast.some((range) => cidrContains(range, cidr)))
      throw new RangeError(`${second} is not routable; use a part of fd00::/8`);
    if (cidr.prefix > prefixMax) throw new RangeError(`${second} is too small; want a prefix length of at most ${prefixMax}`);
    return cidr;
  } catch (error) {
    throw new RangeError(`${flag}: ${errorMessage(error)}`);
  }
}
