import { isIPv4, isIPv6 } from 'node:net';
import { parseIp } from '@flotilla/base';
import { labelsOf, type Name } from '../wire/name.js';

/** An address as it travels, one character a byte: 4 of them, or 16. However it was written, it is the same string. */
export type Address = string;

/** @returns undefined when the text is no address */
export function addressOf(text: string): Address | undefined {
  if (isIPv4(text)) return String.fromCharCode(...text.split('.').map(Number));
  if (!isIPv6(text) || text.includes('%')) return undefined;
  const [head = '', tail] = text.split('::');
  const first = groupsOf(head);
  const last = tail === undefined ? [] : groupsOf(tail);
  const zeros = Array<number>(16 - first.length - last.length).fill(0);
  return String.fromCharCode(...first, ...zeros, ...last);
}

/** Reads an address in an API object, which may have leading zeros or be IPv4-mapped. */
export function objectAddress(text: string): Address | undefined {
  return addressOf(parseIp(text) ?? '');
}

/** Whether it stands for all addresses of a host. */
export function isUnspecified(address: Address): boolean {
  return /^\0+$/.test(address);
}

/** The bytes of `2001:db8` or of `ffff:1.2.3.4`. */
function groupsOf(text: string): number[] {
  if (text === '') return [];
  return text.split(':').flatMap((group) => {
    if (group.includes('.')) return group.split('.').map(Number);
    const value = Number.parseInt(group, 16);
    return [value >>> 8, value & 0xff];
  });
}

/** The address that a name in the reverse zones asks about. @param name in lower case @returns undefined when it names none, or a range */
export function reversedAddress(name: Name): Address | undefined {
  const labels = labelsOf(name).reverse();
  if (labels[0] !== 'arpa') return undefined;
  const digits = labels.slice(2);
  if (labels[1] === 'in-addr' && digits.length === 4) return addressOf(digits.join('.'));
  if (labels[1] !== 'ip6' || digits.length !== 32 || !digits.every((digit) => /^[0-9a-f]$/.test(digit))) return undefined;
  return Buffer.from(digits.join(''), 'hex').toString('latin1');
}
