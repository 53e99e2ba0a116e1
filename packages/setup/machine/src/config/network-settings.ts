import { isComponentPort, type Machine } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { formerNetwork, type NetworkSettings, type PodRouting, podRoutings } from '@flotilla/system';

/** VXLAN requires only that the network passes its port. The DNS port leaves port 53 free for the host and for Services. */
export const defaultNetwork = { podRouting: 'vxlan', dnsPort: 10_053 } as const;
/** The DNS port must be below this one, where the Gateways' ports begin. Node ports and ephemeral ports are higher still. */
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

  const dnsPort = flags.dnsPort === undefined ? undefined : readDnsPort(flags.dnsPort, apiPort);
  return { ...(podRouting !== undefined && { podRouting }), ...(dnsPort !== undefined && { dnsPort }) };
}

function readDnsPort(text: string, apiPort: number): number {
  const port = Number(text);
  const isInRange = /^\d+$/.test(text) && port >= 1 && port < dnsPortEnd;
  if (!isInRange || port === apiPort || isComponentPort(port))
    throw new ConfigError(`--dns-port: want a port below ${dnsPortEnd} that no other component uses, not "${text}"`);
  return port;
}

export function hasNetwork(
  current: NetworkSettings,
  { podRouting = current.podRouting, dnsPort = current.dnsPort }: NetworkChange,
): boolean {
  return podRouting === current.podRouting && dnsPort === current.dnsPort;
}

export function changeNetworkCommand({ podRouting, dnsPort }: NetworkChange): string {
  let command = 'flotilla change network';
  if (podRouting !== undefined) command += ` --pod-routing ${podRouting}`;
  if (dnsPort !== undefined) command += ` --dns-port ${dnsPort}`;
  return command;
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
