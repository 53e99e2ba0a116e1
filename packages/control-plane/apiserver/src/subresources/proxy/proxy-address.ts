import { BlockList, isIP, isIPv6 } from 'node:net';
import { lookupHost } from '@flotilla/system';

const loopback = blockListOf('127.0.0.0/8', '::1/128');
const unspecified = blockListOf('0.0.0.0/32', '::/128');
/** Link-local, multicast and broadcast addresses. */
const unroutable = blockListOf('169.254.0.0/16', 'fe80::/10', '224.0.0.0/4', 'ff00::/8', '255.255.255.255/32');

/**
 * Whether the proxy subresources may connect to a URL. Kubelets report the addresses of nodes and
 * pods, and must not be able to point the API server at its own host or at link-local services.
 * @param advertiseAddress the API server's advertised address; if it is unset or loopback, loopback
 *   targets are allowed, because a single-machine cluster may have no other addresses
 * @throws Error if the URL is malformed or its host name does not resolve
 */
export async function isProxyable(url: string, advertiseAddress = '', resolve = addressesOf): Promise<boolean> {
  // The URL parser normalizes notations such as `127.1`, as it does for the HTTP client.
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '');
  const addresses = isIP(host) === 0 ? await resolve(host) : [host];
  const allowsLoopback = advertiseAddress === '' || isInAny([unspecified, loopback], advertiseAddress);
  const blocked = allowsLoopback ? [unspecified, unroutable] : [unspecified, unroutable, loopback];
  return !addresses.some((address) => isInAny(blocked, address));
}

async function addressesOf(host: string): Promise<readonly string[]> {
  return (await lookupHost(host)).map(({ address }) => address);
}

function isInAny(lists: readonly BlockList[], address: string): boolean {
  return lists.some((list) => list.check(address, familyOf(address)));
}

function blockListOf(...cidrs: readonly string[]): BlockList {
  const list = new BlockList();
  for (const cidr of cidrs) {
    const [network = '', prefix] = cidr.split('/');
    list.addSubnet(network, Number(prefix), familyOf(network));
  }
  return list;
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv6(address) ? 'ipv6' : 'ipv4';
}
