import { type Ipv4Range, ipv4Range } from '@flotilla/base';

export { addressAt } from '@flotilla/base';

/** Reads a flag's range strictly. @throws RangeError when the text is no IPv4 range, or has bits set behind its prefix */
export function parseCidr(text: string): Ipv4Range {
  const range = ipv4Range(text);
  if (range.text !== text) throw new RangeError(`${text} has bits set behind its prefix`);
  return range;
}
