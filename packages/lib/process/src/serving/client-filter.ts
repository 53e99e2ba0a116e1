import { networkInterfaces } from 'node:os';
import { type Clock, ConfigError, cidrContains, parseAddress, parseCidr } from '@flotilla/base';

export type IsAllowed = (client: string) => boolean;

/** The parts of a Node that say which addresses it and its pods have. */
export interface NodeAddresses {
  readonly spec?: { readonly podCIDRs?: readonly string[] | undefined } | undefined;
  readonly status?: { readonly addresses?: readonly { readonly address: string }[] | undefined } | undefined;
}

export interface ClientFilterDeps {
  readonly clock: Clock;
  /** Called only for a client with a public address. Absent in a process that cannot know the Nodes. */
  readonly nodes?: () => readonly NodeAddresses[];
  readonly hostAddresses?: () => readonly string[];
}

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

/** Bounds the work that rejected clients cause, and how long a new address is rejected. */
const relistMs = 1_000;

/**
 * Keeps the internet away from a port without authentication. It admits private addresses, this host, Nodes, their pods, and `cidrs`.
 * @param flag the name of the flag that lists `cidrs`
 * @throws ConfigError
 */
export function clientFilter(flag: string, cidrs: readonly string[], deps: ClientFilterDeps): IsAllowed {
  const ranges = [...cidrs, ...privateRanges].map((text) => {
    const range = parseCidr(text);
    if (range === undefined) throw new ConfigError(`--${flag}: want CIDRs such as 10.244.0.0/16, not "${text}"`);
    return range;
  });
  const members = cachedMembers(deps);

  return (client) => {
    const text = client.replace(/^::ffff:/, '');
    const address = parseAddress(text);
    if (address === undefined) return false;
    if (ranges.some((range) => cidrContains(range, address))) return true;

    const { addresses, podRanges } = members();
    return addresses.has(text) || podRanges.some((range) => cidrContains(range, address));
  };
}

function cachedMembers(deps: ClientFilterDeps): () => ReturnType<typeof listMembers> {
  let members: ReturnType<typeof listMembers> = { addresses: new Set(), podRanges: [] };
  let expiresMs = Number.NEGATIVE_INFINITY;
  return () => {
    const nowMs = deps.clock.monotonicMs();
    if (nowMs < expiresMs) return members;
    expiresMs = nowMs + relistMs;
    try {
      members = listMembers(deps);
    } catch {
      // Listing interfaces needs a free file descriptor. The previous list serves until there is one.
    }
    return members;
  };
}

/** A pod in the host's network may connect from a public address that its Node does not report. */
function listMembers({ nodes = () => [], hostAddresses = interfaceAddresses }: ClientFilterDeps) {
  const all = nodes();
  const ofNodes = all.flatMap(({ status }) => status?.addresses ?? []).map(({ address }) => address);
  const podRanges = all.flatMap(({ spec }) => spec?.podCIDRs ?? []).flatMap((text) => parseCidr(text) ?? []);
  return { addresses: new Set([...hostAddresses(), ...ofNodes]), podRanges };
}

function interfaceAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((entries = []) => entries.map(({ address }) => address));
}
