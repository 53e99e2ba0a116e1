import type { Host } from '@flotilla/cluster';

/** How a host's address in each family derives from its IPv4 address, and what follows it in `ip addr add`. */
const ipv4 = { of: (address: string) => address, suffix: '/24' };
const ipv6 = { of: (address: string) => address.replace(/.*\./, 'fdf1:31:241::'), suffix: '/64 nodad' };

/** Commands for `ip -batch` that connect all hosts of a local cluster with one bridge. */
export interface HostNetworks {
  /** Run in the outer network namespace, after the hosts have created their veth pairs. */
  readonly bridge: readonly string[];
  /** Run in each host's network namespace, by host name. */
  readonly hosts: ReadonlyMap<string, readonly string[]>;
}

/** @param gateway the bridge's address, which is the hosts' default gateway */
export function hostNetworks(hosts: readonly Host[], gateway: string, isDualStack = false): HostNetworks {
  const families = isDualStack ? [ipv4, ipv6] : [ipv4];
  const assign = (address: string, device: string) =>
    families.map(({ of, suffix }) => `addr add ${of(address)}${suffix} dev ${device}`);
  return {
    bridge: [
      'link set lo up',
      'link add hosts type bridge',
      ...assign(gateway, 'hosts'),
      'link set hosts up',
      ...hosts.map(({ name }) => `link set ${name} master hosts up`),
    ],
    hosts: new Map(
      hosts.map(({ name, address }) => [
        name,
        [
          'link set lo up',
          // `netns 1` puts the veth peer in the network namespace of PID 1, where the bridge is.
          `link add eth0 type veth peer name ${name} netns 1`,
          ...assign(address, 'eth0'),
          'link set eth0 up',
          ...families.map(({ of }) => `route add default via ${of(gateway)}`),
        ],
      ]),
    ),
  };
}
