import { networkInterfaces } from 'node:os';
import { cidrText, networkOf, parseCidr, splitCidrs } from '@flotilla/base';
import { hasStoreMember, type Machine, splitEndpoint } from '@flotilla/cluster';
import { formerNetwork, isPublicAddress, vxlan, wireguard } from '@flotilla/system';

export interface Port {
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
  /** The end of a range that begins at `port`. */
  readonly last?: number;
  /** Whom a firewall should admit: the cluster's machines, only those inside WireGuard, or everyone. */
  readonly from: 'machines' | 'tunnel' | 'anywhere';
  /** Pods connect to it too. */
  readonly servesPods?: boolean;
  /** The printed commands open it, but a cluster works without a rule for it, so it is not checked. */
  readonly isOptional?: boolean;
}

/** The traffic that a machine's firewall must allow. */
export interface RequiredTraffic {
  readonly ports: readonly Port[];
  /** The addresses or subnets of the other machines. */
  readonly sources: readonly string[];
  /** What the user must check, if the sources are a guess. */
  readonly sourcesNote?: string | undefined;
  /** The pod CIDRs, IPv4 first, and the IPv4 Service CIDR. A store host has none. */
  readonly pods?: { readonly cidrs: readonly string[]; readonly serviceCidr: string };
  /** The administrator's machine, and the API's port. */
  readonly workstation?: { readonly address: string; readonly port: Port } | undefined;
}

export const storePorts = {
  client: { protocol: 'tcp', port: 2379, from: 'machines' },
  peer: { protocol: 'tcp', port: 2380, from: 'machines' },
} as const;

/** The ports of a control plane or node that other machines connect to. */
export function requiredPortsOf(machine: Machine): readonly Port[] {
  const { controlPlane, settings, bindPort = 6443 } = machine;
  const hasVip = controlPlane && settings.virtualIp !== undefined;
  const hasWireguard = settings.wireguard?.enabled === true;
  const { dnsPort } = settings.network ?? formerNetwork;

  const tcp = (numbers: readonly number[], use: Omit<Port, 'protocol' | 'port'>) =>
    [...new Set(numbers)].map((port): Port => ({ protocol: 'tcp', port, ...use }));
  const internal = { from: hasWireguard ? 'tunnel' : 'machines', servesPods: true } as const;
  const apiPorts = [bindPort, ...(hasVip ? [splitEndpoint(settings.controlPlaneEndpoint).port] : [])];
  const gatewayRange = { port: 13_616, last: 16_383, isOptional: true, ...internal };

  const ports: Port[] = [];
  if (controlPlane && hasStoreMember(machine)) ports.push(storePorts.client, storePorts.peer);
  if (controlPlane) ports.push(...tcp(apiPorts, { from: 'machines', servesPods: true }), ...tcp([4443], internal));
  if (hasVip) ports.push({ protocol: 'udp', port: 8682, from: 'machines' });
  return [
    ...ports,
    ...tcp([9153, dnsPort, 10_080, 10_250, 10_252, 10_256, 10_443], internal),
    // WireGuard answers only known keys, and the address of a node behind NAT is not known. Control planes relay for nodes.
    hasWireguard
      ? { protocol: 'udp', port: wireguard.port, from: 'anywhere', isOptional: !controlPlane }
      : { protocol: 'udp', port: vxlan.port, from: 'machines' },
    { protocol: 'udp', port: dnsPort, ...internal },
    { protocol: 'tcp', ...gatewayRange },
    { protocol: 'udp', ...gatewayRange },
    ...tcp([80, 443], { from: 'anywhere', isOptional: true }),
  ];
}

/** @param peers the addresses of the other machines, if they are known */
export function requiredTrafficOf(machine: Machine, peers?: readonly string[]): RequiredTraffic {
  const { podSubnet, serviceSubnet } = machine.settings;
  return {
    ports: requiredPortsOf(machine),
    ...(peers === undefined ? guessSources(machine.host.address) : { sources: peers }),
    pods: { cidrs: splitCidrs(podSubnet), serviceCidr: splitCidrs(serviceSubnet)[0] },
  };
}

/** This machine's subnet, unless it is public: a provider's other customers are in that one too. */
function guessSources(address: string): Pick<RequiredTraffic, 'sources' | 'sourcesNote'> {
  const own =
    Object.values(networkInterfaces())
      .flat()
      .find((entry) => entry?.address === address)?.cidr ?? '';
  const subnet = own.endsWith('/32') || isPublicAddress(address) ? undefined : parseCidr(own);
  if (subnet === undefined)
    return { sources: ['MACHINE_IP'], sourcesNote: 'run it once for each other machine, with its address as MACHINE_IP' };
  const cidr = cidrText(networkOf(subnet));
  return { sources: [cidr], sourcesNote: `${cidr} must cover all machines of the cluster` };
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
export function perProtocol(
  ports: readonly Port[],
  format: (protocol: string, list: string) => string,
  rangeSeparator = '-',
): readonly string[] {
  const text = ({ port, last }: Port) => (last === undefined ? port : `${port}${rangeSeparator}${last}`);
  return [...new Set(ports.map(({ protocol }) => protocol))].map((protocol) =>
    format(protocol, ports.flatMap((port) => (port.protocol === protocol ? text(port) : [])).join(',')),
  );
}

/** Such as `2379,2380/tcp and 8472/udp`. */
export function portsText(ports: readonly Port[]): string {
  return perProtocol(ports, (protocol, list) => `${list}/${protocol}`).join(' and ');
}

/** What one firewall blocks. */
export interface BlockedTraffic {
  readonly firewall: string;
  readonly ports: readonly Port[];
  readonly forwarding: boolean;
  /** True if the administrator's own rules may forward pod traffic, although the expected rules are missing. */
  readonly mayForward?: boolean;
  /** The commands that allow all required traffic. There are none if the firewall accepts by default. */
  readonly commands: readonly string[];
  /** True for ufw and firewalld, which save their rules, and whose rules have a known form. */
  readonly isManaged: boolean;
}
