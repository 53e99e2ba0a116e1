import { addressText, cidrText, isStandardAddress, networkOf, parseAddress, parseCidr } from '@flotilla/base';
import { type FieldError, invalid } from '../errors/field-error.js';
import { validateCidr } from './ip.js';

/** Newer API kinds require canonical IPs and CIDRs, so that one address never has two spellings. */

/** Returns the error messages for an invalid or non-canonical IP address. */
export function strictIpProblems(text: string): string[] {
  const address = parseAddress(text);
  if (address === undefined) return ['must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'];
  const canonical = addressText(address);
  const problem = ipAmbiguity(text) ?? spellingProblem(text, canonical);
  return problem === undefined ? [] : [problem];
}

export function validateStrictCidr(field: string, text: string): FieldError[] {
  const cidr = parseCidr(text);
  if (cidr === undefined) return validateCidr(field, text);
  const problem = cidrAmbiguity(text) ?? spellingProblem(text, cidrText(cidr));
  return problem === undefined ? [] : [invalid(field, text, problem)];
}

function spellingProblem(text: string, canonical: string): string | undefined {
  return text === canonical ? undefined : `must be in canonical form (${JSON.stringify(canonical)})`;
}

/**
 * Returns an error message for an IP address that programs may interpret differently: an IPv4-mapped one, or
 * one with leading zeros. Returns undefined for any other text.
 */
export function ipAmbiguity(text: string): string | undefined {
  const address = parseAddress(text);
  if (address === undefined) return undefined;
  if (address.family === 4 && text.includes(':')) return 'must not be an IPv4-mapped IPv6 address';
  return isStandardAddress(text) ? undefined : 'must not have leading 0s';
}

/** Returns an error message for a CIDR that programs may interpret differently, or undefined for any other text. */
export function cidrAmbiguity(text: string): string | undefined {
  const cidr = parseCidr(text);
  if (cidr === undefined) return undefined;
  const [address = '', length = ''] = text.split('/');
  if (cidr.family === 4 && address.includes(':')) return 'must not have an IPv4-mapped IPv6 address';
  if (!isStandardAddress(address) || length !== String(cidr.prefix)) return 'must not have leading 0s in IP or prefix length';
  return networkOf(cidr).value === cidr.value ? undefined : 'must not have bits set beyond the prefix length';
}

/** Validates an interface address with its prefix length, such as `10.9.8.7/24`. */
export function validateInterfaceAddress(text: string, field: string): FieldError[] {
  const cidr = parseCidr(text);
  if (cidr === undefined) {
    return [invalid(field, text, 'must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)')];
  }
  const canonical = cidrText(cidr);
  return text === canonical ? [] : [invalid(field, text, `must be in canonical form (${JSON.stringify(canonical)})`)];
}
