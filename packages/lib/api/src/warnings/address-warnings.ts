import { addressText, bitsOf, cidrText, isStandardAddress, networkOf, parseAddress, parseCidr } from '@flotilla/base';

/** Warns of a non-canonical IP address. Validation has already rejected invalid ones. */
export function warnOfAddress(text: string, at: string): string[] {
  const address = parseAddress(text);
  if (address === undefined) return [];
  const shown = JSON.stringify(text);
  const canonical = addressText(address);
  if (canonical === text) return [];
  const wanted = JSON.stringify(canonical);
  if (!isStandardAddress(text)) return [`${at}: non-standard IP address ${shown} is invalid: use ${wanted}`];
  return [`${at}: IPv6 address ${shown} should be in RFC 5952 canonical format (${wanted})`];
}

/** Warns of the non-canonical `ip` fields of a list in a status. */
export function warnOfIps(list: readonly { readonly ip?: string | undefined }[] | undefined, at: string): string[] {
  return (list ?? []).flatMap(({ ip = '' }, index) => warnOfAddress(ip, `${at}[${index}].ip`));
}

/** Warns of a CIDR that is not canonical, or is ambiguous because it has host bits set. */
export function warnOfCidr(text: string, at: string): string[] {
  const range = parseCidr(text);
  if (range === undefined) return [];
  const first = networkOf(range);
  const shown = JSON.stringify(text);
  const net = JSON.stringify(cidrText(first));
  const [address = '', length = ''] = text.split('/');
  const warnings: string[] = [];
  if (first.value !== range.value) {
    const single = JSON.stringify(`${addressText(range)}/${bitsOf(range)}`);
    warnings.push(`${at}: CIDR value ${shown} is ambiguous in this context (should be ${net} or ${single}?)`);
  }
  if (!isStandardAddress(address) || length !== String(Number(length))) {
    warnings.push(`${at}: non-standard CIDR value ${shown} is invalid: use ${net}`);
  }
  if (warnings.length > 0 || net === shown) return warnings;
  return [`${at}: IPv6 CIDR value ${shown} should be in RFC 5952 canonical format (${net})`];
}
