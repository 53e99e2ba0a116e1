import { networkInterfaces } from 'node:os';
import { cidrText, networkOf, parseCidr, splitCidrs } from '@flotilla/base';
import { hasStoreMember, type Machine, splitEndpoint } from '@flotilla/cluster';
import { formerNetwork, vxlan, wireguard } from '@flotilla/system';

export interface Port {
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
}

/** The traffic that a machine's firewall must allow. */
export interface RequiredTraffic {
  /** Ports that the other machines connect to. */
  readonly ports: readonly Port[];
  /** The subnet of this machine's address, or a placeholder where it has none or the others are likely outside it. */
  readonly nodeCidr: string;
  readonly podCidr: string;
  readonly podCidr6?: string | undefined;
  readonly serviceCidr: string;
}

export function requiredTrafficOf(machine: Machine): RequiredTraffic {
  const { host, controlPlane, settings, bindPort = 6443 } = machine;
  const hasVip = controlPlane && settings.virtualIp !== undefined;
  const { dnsPort } = settings.network ?? formerNetwork;
  const tcp = [
    dnsPort,
    ...(controlPlane ? [...(hasStoreMember(machine) ? [2379, 2380] : []), 4443, bindPort] : []),
    ...[9153, 10_080, 10_252, 10_443, 10_250],
    10_256, // the proxy's port, where gateways look up original client addresses
    ...(hasVip ? [splitEndpoint(settings.controlPlaneEndpoint).port] : []),
  ];
  const udp = [dnsPort, settings.wireguard?.enabled === true ? wireguard.port : vxlan.port, ...(hasVip ? [8682] : [])];
  const own =
    Object.values(networkInterfaces())
      .flat()
      .find((one) => one?.address === host.address)?.cidr ?? '';
  const subnet = own.endsWith('/32') || settings.wireguard?.enabled === true ? undefined : parseCidr(own);
  const [podCidr, podCidr6] = splitCidrs(settings.podSubnet);
  return {
    ports: [
      ...[...new Set(tcp)].map((port): Port => ({ protocol: 'tcp', port })),
      ...udp.map((port): Port => ({ protocol: 'udp', port })),
    ],
    nodeCidr: subnet === undefined ? 'NODE_CIDR' : cidrText(networkOf(subnet)),
    podCidr,
    podCidr6,
    serviceCidr: splitCidrs(settings.serviceSubnet)[0],
  };
}

/**
 * Whether a firewall rule's port list includes `port`.
 * @param list such as `22,6000:7000` or `22, 6000-7000`
 */
export function listsPort(list: string, port: number): boolean {
  return list.split(',').some((range) => {
    const [first = 0, last = first] = range.split(/[:-]/).map(Number);
    return port >= first && port <= last;
  });
}

/** Calls `format` once per protocol, with its comma-separated ports. */
export function perProtocol(ports: readonly Port[], format: (protocol: string, list: string) => string): readonly string[] {
  return [...new Set(ports.map(({ protocol }) => protocol))].map((protocol) =>
    format(protocol, ports.flatMap((one) => (one.protocol === protocol ? one.port : [])).join(',')),
  );
}

/** What one firewall blocks, and the commands that allow it. */
export interface BlockedTraffic {
  readonly firewall: string;
  readonly ports: readonly Port[];
  readonly forwarding: boolean;
  readonly commands: readonly string[];
  /** True if the rules that the suggested commands add are lost when the firewall is reloaded. */
  readonly isTemporary: boolean;
}
