import type { Host } from '@flotilla/cluster';

const prefixLength = 24;

/** Commands for `ip -batch` that connect all hosts of a local cluster with one bridge. */
export interface HostNetworks {
  /** Run in the outer network namespace, after the hosts have created their veth pairs. */
  readonly bridge: readonly string[];
  /** Run in each host's network namespace, by host name. */
  readonly hosts: ReadonlyMap<string, readonly string[]>;
}

/** @param gateway the bridge's address, which is the hosts' default gateway */
export function hostNetworks(hosts: readonly Host[], gateway: string): HostNetworks {
  return {
    bridge: [
      'link set lo up',
      'link add hosts type bridge',
      `addr add ${gateway}/${prefixLength} dev hosts`,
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
          `addr add ${address}/${prefixLength} dev eth0`,
          'link set eth0 up',
          `route add default via ${gateway}`,
        ],
      ]),
    ),
  };
}
