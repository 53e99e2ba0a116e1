import { isIpv4 } from './address.js';

/**
 * `10.96.0.0/16`, its bounds as numbers: for those who give out addresses, look up many of them, or compare networks. Where
 * both families may come, see `Cidr`.
 */
export interface Ipv4Range {
  /** As it was given, but with all bits of the host zero. */
  readonly text: string;
  readonly first: number;
  readonly size: number;
}

/** @returns undefined when the text is no IPv4 CIDR */
export function parseIpv4Range(text: string): Ipv4Range | undefined {
  const [address = '', bits = '', ...rest] = text.split('/');
  if (!isIpv4(address) || !/^\d{1,2}$/.test(bits) || Number(bits) > 32 || rest.length > 0) return undefined;
  return ipv4RangeAround(ipv4Number(address), Number(bits));
}

/** @throws RangeError when the text is no IPv4 CIDR */
export function ipv4Range(text: string): Ipv4Range {
  const range = parseIpv4Range(text);
  if (range === undefined) throw new RangeError(`invalid CIDR address: ${text}`);
  return range;
}

/** The range of this length that an address lies in. */
export function ipv4RangeAround(address: number, prefix: number): Ipv4Range {
  const size = 2 ** (32 - prefix);
  const first = Math.floor(address / size) * size;
  return { text: `${ipv4Text(first)}/${prefix}`, first, size };
}

export function prefixOf({ size }: Ipv4Range): number {
  return 32 - Math.log2(size);
}

export function overlap(a: Ipv4Range, b: Ipv4Range): boolean {
  return a.first < b.first + b.size && b.first < a.first + a.size;
}

export function inRange(range: Ipv4Range, address: string): boolean {
  if (!isIpv4(address)) return false;
  const offset = ipv4Number(address) - range.first;
  return offset >= 0 && offset < range.size;
}

/** The address `offset` places after the first one. @throws RangeError when it lies behind the last */
export function addressAt(range: Ipv4Range, offset: number): string {
  if (offset < 0 || offset >= range.size)
    throw new RangeError(
      `${range.text} is too small: it has ${range.size} addresses, and number ${offset} is needed; use a shorter prefix`,
    );
  return ipv4Text(range.first + offset);
}

/** `1.0.0.0` is 16777216. @param address one that `isIpv4` accepts */
export function ipv4Number(address: string): number {
  return address.split('.').reduce((number, part) => number * 256 + Number(part), 0);
}

export function ipv4Text(number: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(number / 2 ** shift) % 256).join('.');
}
