import { resourceTypes } from '@flotilla/api';
import { type Clock, cidrContains, parseAddress, parseCidr } from '@flotilla/base';
import type { InformerFactory } from '@flotilla/client';
import { ConfigError } from '@flotilla/process';
import { addressPollMs } from '../limits.js';
import { hostAddresses } from './host-addresses.js';

export type IsAllowed = (client: string) => boolean;

/** Ranges that the internet does not route. A network plugin may take pod addresses from any of them. */
const privateRanges = [
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  '169.254.0.0/16',
  '127.0.0.0/8',
  'fc00::/7',
  '::1/128',
];

/**
 * Keeps a node with a public address from being an open resolver.
 * @param cidrs allowed besides this host, Nodes and private addresses; if there are none, every client is
 * @throws ConfigError
 */
export function allowedClients(
  cidrs: readonly string[],
  factory: InformerFactory,
  clock: Clock,
  listAddresses = hostAddresses,
): IsAllowed | undefined {
  if (cidrs.length === 0) return undefined;
  const ranges = [...cidrs, ...privateRanges].map((text) => {
    const range = parseCidr(text);
    if (range === undefined) throw new ConfigError(`--client-cidrs: want CIDRs such as 10.244.0.0/16, not "${text}"`);
    return range;
  });
  const nodes = factory.informer(resourceTypes.nodes);
  nodes.addIndex('address', ({ status }) => (status?.addresses ?? []).map(({ address }) => address));
  const isOwn = ownAddresses(clock, listAddresses);
  return (client) => {
    const text = client.replace(/^::ffff:/, '');
    const address = parseAddress(text);
    if (address !== undefined && ranges.some((range) => cidrContains(range, address))) return true;
    return nodes.byIndex('address', text).length > 0 || isOwn(text);
  };
}

/** A pod in the host's network may query from a public address that its Node does not report. */
function ownAddresses(clock: Clock, listAddresses: () => readonly string[]): IsAllowed {
  let addresses: readonly string[] = [];
  let expiresMs = Number.NEGATIVE_INFINITY;
  return (client) => {
    if (clock.monotonicMs() >= expiresMs) {
      expiresMs = clock.monotonicMs() + addressPollMs;
      try {
        addresses = listAddresses();
      } catch {
        // Listing needs a free file descriptor. The previous list serves until there is one.
      }
    }
    return addresses.includes(client);
  };
}
