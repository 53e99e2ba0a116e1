import type { Cluster, Host } from '@flotilla/cluster';

const prefixLength = 24;

/** Commands for `ip -batch` that join all hosts of a laptop cluster by one bridge. */
export interface HostNetworks {
  /** In the namespace around the hosts, once these have their ends of the links. */
  readonly bridge: readonly string[];
  /** In each host's own namespace, by its name. */
  readonly hosts: ReadonlyMap<string, readonly string[]>;
}

/** @param gateway the bridge's own address, where hosts send what is for nobody of them */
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
          // Pid 1 is what holds the namespace around the hosts.
          `link add eth0 type veth peer name ${name} netns 1`,
          `addr add ${address}/${prefixLength} dev eth0`,
          'link set eth0 up',
          `route add default via ${gateway}`,
        ],
      ]),
    ),
  };
}

/** Every host of a cluster, the load balancer's among them. */
export function hostsOf({ controlPlanes, nodes, apiHost }: Cluster, loadbalancer: string): readonly Host[] {
  return [{ name: loadbalancer, address: apiHost }, ...controlPlanes, ...nodes];
}
