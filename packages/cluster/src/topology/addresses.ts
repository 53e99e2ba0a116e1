import { type Ipv4Range, ipv4Range } from '@flotilla/base';

export { addressAt } from '@flotilla/base';

/** Reads a flag's range strictly. @throws RangeError when the text is no IPv4 range, or has host bits set; use the network address */
export function parseCidr(text: string): Ipv4Range {
  const range = ipv4Range(text);
  if (range.text !== text) throw new RangeError(`${text} has host bits set; use the network address`);
  return range;
}
