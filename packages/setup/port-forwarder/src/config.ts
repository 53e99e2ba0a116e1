import { ConfigError } from '@flotilla/process';

export interface Options {
  readonly kubeconfig?: string;
  readonly doors: readonly string[];
  readonly nodes: readonly string[];
  readonly anyNodeAddress?: string;
  readonly loadBalancerAddress?: string;
  readonly reservedPorts?: readonly string[];
  readonly bindAddress: string;
  readonly healthzPort: number;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** A static port forward, from an address on this machine to one inside the local cluster's network namespaces. */
interface FixedPort {
  readonly outside: Address;
  readonly inside: Address;
}

export interface NodeAddresses {
  /** The loopback address on this machine that forwards to the node. */
  readonly outside: string;
  readonly inside: string;
}

export interface Config {
  readonly doors: readonly FixedPort[];
  readonly nodes: readonly NodeAddresses[];
}

/** @throws ConfigError naming the flag */
export function readConfig(options: Options): Config {
  const doors = options.doors.map((text) => {
    const [outside, inside] = text.split('=').map(parseAddress);
    if (outside === undefined || inside === undefined)
      throw new ConfigError(`--doors: want outside-host:port=inside-host:port, not "${text}"`);
    return { outside, inside };
  });
  const nodes = options.nodes.map((text) => {
    const [outside, inside] = text.split('=');
    if (!outside || !inside) throw new ConfigError(`--nodes: want outside-address=inside-address, not "${text}"`);
    return { outside, inside };
  });
  return { doors, nodes };
}

function parseAddress(text: string): Address | undefined {
  const match = /^([\d.]+):(\d+)$/.exec(text);
  return match === null ? undefined : { host: match[1] ?? '', port: Number(match[2]) };
}
