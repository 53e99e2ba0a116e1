import type { Node } from '@flotilla/api';
import { type Ip, ipOf, parseIp } from '@flotilla/base';
import { isInCidr, isLoopback, isUnspecified } from './ip-address.js';
import { nodeIps } from './plan-routes.js';

/**
 * The addresses on which this node answers to node ports.
 * Without ranges: its internal addresses, and 127.0.0.1 unless they are themselves loopback addresses (several nodes on one
 * host share 127.0.0.1, so that it belongs to none of them).
 * @param ranges `--nodeport-addresses`: CIDRs, or single addresses, that choose among the host's addresses
 * @param hostAddresses those of the host's network interfaces
 */
export function nodePortAddresses(
  node: Node | undefined,
  ranges: readonly string[],
  hostAddresses: readonly string[],
): readonly Ip[] {
  const own = nodeIps(node).filter((address) => !isUnspecified(address));
  if (ranges.length === 0 || (ranges.length === 1 && ranges[0] === 'primary')) {
    const shared = own.length > 0 && !own.some(isLoopback) ? [ipOf('127.0.0.1')] : [];
    return [...new Set([...own, ...shared])].sort();
  }
  // A link-local IPv6 address cannot be bound without its interface.
  const candidates = [...own, ...hostAddresses.flatMap((text) => parseIp(text) ?? [])].filter((ip) => !isInCidr(ip, 'fe80::/10'));
  const chosen = new Set(ranges.flatMap((range) => parseIp(range) ?? candidates.filter((ip) => isInCidr(ip, range))));
  return [...chosen].sort();
}
