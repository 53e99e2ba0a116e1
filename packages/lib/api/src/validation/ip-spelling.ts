import { addressText, cidrText, isStandardAddress, networkOf, parseAddress, parseCidr } from '@flotilla/base';

/** A way to write an address or a CIDR that programs interpret differently. */
export type Quirk =
  /** An IPv4 address in IPv6 notation. */
  | 'mapped'
  /** Leading zeros, which some programs read as octal. A mapped address is not standard either. */
  | 'nonStandard'
  /** A CIDR whose address is not the first of its network. */
  | 'hostBits';

/** How a valid address or CIDR is written. Strict kinds derive errors from it, and older kinds warnings. */
export interface Spelling {
  readonly canonical: string;
  /** The most specific one comes first. */
  readonly quirks: readonly Quirk[];
}

export interface CidrSpelling extends Spelling {
  /** The canonical CIDR without host bits. */
  readonly network: string;
}

/** Returns undefined if the text is no address. */
export function spellingOfIp(text: string): Spelling | undefined {
  const address = parseAddress(text);
  if (address === undefined) return undefined;

  const quirks: Quirk[] = [];
  if (address.family === 4 && text.includes(':')) quirks.push('mapped');
  if (!isStandardAddress(text)) quirks.push('nonStandard');
  return { canonical: addressText(address), quirks };
}

/** Returns undefined if the text is no CIDR. */
export function spellingOfCidr(text: string): CidrSpelling | undefined {
  const cidr = parseCidr(text);
  if (cidr === undefined) return undefined;

  const [address = '', length = ''] = text.split('/');
  const network = networkOf(cidr);
  const quirks = [...(spellingOfIp(address)?.quirks ?? [])];
  if (/^0\d/.test(length)) quirks.push('nonStandard');
  if (network.value !== cidr.value) quirks.push('hostBits');
  return { canonical: cidrText(cidr), network: cidrText(network), quirks };
}
