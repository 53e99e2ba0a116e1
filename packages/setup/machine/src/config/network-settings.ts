import { isComponentPort, type Machine } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { formerNetwork, type NetworkSettings, type PodRouting, podRoutings } from '@flotilla/system';

/** The tunnel needs nothing of the network but its port, and this DNS port leaves 53 to the host and to Services. */
export const defaultNetwork = { podRouting: 'vxlan', dnsPort: 10_053 } as const;
/** Gateways' ports begin here, and node ports and ephemeral ports follow. */
const dnsPortEnd = 13_616;

export interface NetworkFlags {
  readonly podRouting?: string | undefined;
  readonly dnsPort?: string | undefined;
}

export interface NetworkChange {
  readonly podRouting?: PodRouting;
  readonly dnsPort?: number;
}

/** @throws ConfigError naming the flag */
export function readNetworkFlags(flags: NetworkFlags, apiPort = 6_443): NetworkChange {
  const podRouting = podRoutings.find((routing) => routing === flags.podRouting);
  if (podRouting !== flags.podRouting) throw new ConfigError(`--pod-routing: want vxlan or direct, not "${flags.podRouting}"`);
  const dnsPort = flags.dnsPort === undefined ? undefined : Number(/^\d+$/.exec(flags.dnsPort)?.[0] ?? 0);
  if (dnsPort !== undefined && (dnsPort < 1 || dnsPort >= dnsPortEnd || dnsPort === apiPort || isComponentPort(dnsPort)))
    throw new ConfigError(`--dns-port: want a port below ${dnsPortEnd} that no other component uses, not "${flags.dnsPort}"`);
  return { ...(podRouting !== undefined && { podRouting }), ...(dnsPort !== undefined && { dnsPort }) };
}

export function hasNetwork(
  current: NetworkSettings,
  { podRouting = current.podRouting, dnsPort = current.dnsPort }: NetworkChange,
): boolean {
  return podRouting === current.podRouting && dnsPort === current.dnsPort;
}

export function changeNetworkCommand({ podRouting, dnsPort }: NetworkChange): string {
  return `flotilla change network${podRouting === undefined ? '' : ` --pod-routing ${podRouting}`}${dnsPort === undefined ? '' : ` --dns-port ${dnsPort}`}`;
}

/**
 * The settings for `init`. A repeated `init` keeps the earlier ones, or their absence.
 * @throws ConfigError if a flag would change a cluster that exists
 */
export function initialNetwork(wanted: NetworkChange, before: Machine | undefined, nowMs: number): NetworkSettings | undefined {
  if (before === undefined) return { ...defaultNetwork, ...wanted, revision: Math.floor(nowMs) };
  const { network } = before.settings;
  if (!hasNetwork(network ?? formerNetwork, wanted))
    throw new ConfigError(`"init" cannot change the network of a cluster that exists; run "${changeNetworkCommand(wanted)}"`);
  return network;
}
