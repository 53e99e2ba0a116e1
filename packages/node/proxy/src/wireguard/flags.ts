import { type Port, parsePort } from '@flotilla/base';
import { ConfigError, integerFlag, listFlag } from '@flotilla/process';
import { wireguard } from '@flotilla/system';

export interface WireguardFlags {
  readonly wireguardKeyFile?: string;
  readonly wireguardKubeconfig?: string;
  readonly wireguardDirectPorts?: readonly string[];
  readonly wireguardMtu?: number;
}

export interface WireguardConfig {
  readonly keyFile: string;
  readonly kubeconfig: string;
  readonly directPorts: readonly Port[];
  readonly mtu: number | undefined;
}

export function addWireguardFlags(command: Parameters<typeof listFlag>[0]): void {
  command.option(
    '--wireguard-key-file <file>',
    'encrypt traffic between nodes with this private key, which is created if missing',
  );
  command.option('--wireguard-kubeconfig <file>', "the node's own credentials, with which it publishes its public key");
  listFlag(
    command,
    'wireguard-direct-ports',
    "TCP ports that hosts reach outside the tunnel: at least the API's and the store's",
  );
  integerFlag(
    command,
    'wireguard-mtu',
    "the tunnel's MTU (default: from the node's interface, at most 1420)",
    undefined,
    wireguard.mtuRange,
  );
}

/**
 * @returns undefined without any of the flags
 * @throws ConfigError
 */
export function readWireguardFlags(flags: WireguardFlags, hasPodRoutes: boolean): WireguardConfig | undefined {
  const {
    wireguardKeyFile: keyFile,
    wireguardKubeconfig: kubeconfig,
    wireguardDirectPorts: ports = [],
    wireguardMtu: mtu,
  } = flags;
  if ((keyFile ?? kubeconfig ?? ports[0] ?? mtu) === undefined) return undefined;
  if (!keyFile || !kubeconfig || ports.length === 0 || !hasPodRoutes)
    throw new ConfigError(
      'WireGuard needs --wireguard-key-file, --wireguard-kubeconfig, --wireguard-direct-ports and a routed --cluster-cidr',
    );
  const directPorts = ports.map((text) => {
    const port = parsePort(Number(text));
    if (port === undefined) throw new ConfigError(`--wireguard-direct-ports: want ports, not "${text}"`);
    return port;
  });
  return { keyFile, kubeconfig, directPorts: [...new Set(directPorts)], mtu };
}
