/**
 * Whether the text is a dotted-decimal IPv4 address. Leading zeros are rejected, because some programs read
 * them as octal.
 */
export function isIpv4(text: string): boolean {
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
}

/**
 * Whether the text is an IPv6 address: eight hexadecimal groups, where `::` may replace a run of zero groups
 * and the last two may be in dotted decimal.
 */
export function isIpv6(text: string): boolean {
  const dotted = text.lastIndexOf(':') < 0 ? -1 : text.indexOf('.');
  const tail = text.slice(text.lastIndexOf(':') + 1);
  if (dotted >= 0 && !isIpv4(tail)) return false;
  const plain = dotted >= 0 ? `${text.slice(0, -tail.length)}0:0` : text;
  const halves = plain.split('::');
  if (halves.length > 2) return false;
  const groups = halves.flatMap((half) => (half === '' ? [] : half.split(':')));
  const fits = halves.length === 2 ? groups.length < 8 : groups.length === 8;
  return fits && groups.every((group) => /^[0-9a-fA-F]{1,4}$/.test(group));
}

/** An IP address as a number. An IPv4-mapped IPv6 address (`::ffff:10.0.0.1`) counts as IPv4. */
export interface Address {
  readonly family: 4 | 6;
  readonly value: bigint;
}

/** Parses an address as Kubernetes' legacy IP fields do: leading zeros are allowed and ignored. */
export function parseAddress(text: string): Address | undefined {
  const plain = withoutLeadingZeros(text);
  if (isIpv4(plain)) return { family: 4, value: addressNumber(plain) };
  if (!isIpv6(plain)) return undefined;
  const value = addressNumber(plain);
  return value >> 32n === 0xffffn ? { family: 4, value: value & 0xffff_ffffn } : { family: 6, value };
}

/**
 * Whether the text is a valid address without leading zeros in IPv4 octets, and is not IPv4-mapped.
 */
export function isStandardAddress(text: string): boolean {
  return isIpv4(text) || (isIpv6(text) && parseAddress(text)?.family === 6);
}

function withoutLeadingZeros(text: string): string {
  return text.replaceAll(/(^|[.:])0+(?=[0-9a-f])/gi, '$1');
}

export function bitsOf({ family }: Address): number {
  return family === 4 ? 32 : 128;
}

function addressNumber(text: string): bigint {
  if (isIpv4(text)) return BigInt(text.split('.').reduce((sum, part) => sum * 256 + Number(part), 0));
  const tail = text.slice(text.lastIndexOf(':') + 1);
  const dotted = tail.includes('.') ? addressNumber(tail) : undefined;
  const hex = dotted === undefined ? '' : `${(dotted >> 16n).toString(16)}:${(dotted & 0xffffn).toString(16)}`;
  const [head = '', rest] = (dotted === undefined ? text : `${text.slice(0, -tail.length)}${hex}`).split('::');
  const groups = (half: string) => (half === '' ? [] : half.split(':'));
  const left = groups(head);
  const right = groups(rest ?? '');
  const zeros = Array<string>(8 - left.length - right.length).fill('0');
  return [...left, ...zeros, ...right].reduce((sum, group) => (sum << 16n) | BigInt(`0x${group}`), 0n);
}
