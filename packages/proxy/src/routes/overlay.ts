import { type Ipv4Range, inRange, ipv4Number, isIpv4, parseIpv4Range } from '@flotilla/base';
import type { RunCommand } from '../command.js';
import { overlayPort, overlayTunnel } from '../limits.js';
import { firstAddress } from '../plan/ip-address.js';
import type { PodRoute } from '../plan/plan-routes.js';

/** A row of `ip -j route`. */
interface Way {
  readonly dst?: string;
  readonly gateway?: string;
  readonly dev?: string;
  readonly prefsrc?: string;
  readonly protocol?: string;
}

/**
 * The way to pods of nodes that are no neighbours. Routers between the nodes know nothing of pods: their packets travel inside others from node to node
 * (VXLAN). Nobody has to tell anybody anything for that, since a node's end of the tunnel is named after its address.
 */
export class Overlay {
  readonly #run: RunCommand;
  /** What the kernel has been told. */
  readonly #peers = new Set<string>();

  constructor(run: RunCommand) {
    this.#run = run;
  }

  /**
   * Says which routes go through the tunnel, and makes that where one does.
   * @param own the addresses of this node's pods: the first, which no pod gets, is the node's own in the tunnel
   * @throws CommandError
   */
  async route(routes: readonly PodRoute[], own: readonly Ipv4Range[]): Promise<readonly PodRoute[]> {
    const [range] = own;
    const remote = routes.filter(({ via }) => isIpv4(via));
    if (range === undefined || remote.length === 0) return routes;
    const networks = await this.#neighbourhood();
    const far = new Set(remote.filter(({ via }) => !networks.some((network) => inRange(network, via))).map(({ via }) => via));
    if (far.size === 0) return routes;
    await this.#open([...far], range);
    return routes.map((route) => (far.has(route.via) ? { ...route, tunnel: true } : route));
  }

  /** The networks that the host's interfaces are in. */
  async #neighbourhood(): Promise<readonly Ipv4Range[]> {
    const ways = await this.#list(['-4', 'route', 'show', 'proto', 'kernel']);
    return ways.flatMap(({ dst = '', gateway }) => (gateway === undefined ? (parseIpv4Range(dst) ?? []) : []));
  }

  async #open(peers: readonly string[], range: Ipv4Range): Promise<void> {
    if (!(await this.#exists())) {
      this.#peers.clear();
      // The interface that packets leave by: the tunnel has room for what fits through it, less its own headers.
      const [way] = await this.#list(['-4', 'route', 'get', peers[0] ?? '']);
      const { dev = '', prefsrc = '' } = way ?? {};
      await this.#ip([
        `link add ${overlayTunnel} address ${tunnelMac(prefsrc)} type vxlan id ${tunnelId} local ${prefsrc} dev ${dev} dstport ${overlayPort} nolearning`,
        `addr add ${firstAddress(range)}/32 dev ${overlayTunnel}`,
        `link set ${overlayTunnel} up`,
      ]);
    }
    const added = peers.filter((peer) => !this.#peers.has(peer));
    if (added.length === 0) return;
    await this.#ip(added.map((peer) => `neigh replace ${peer} lladdr ${tunnelMac(peer)} dev ${overlayTunnel} nud permanent`));
    const entries = added.map((peer) => `fdb replace ${tunnelMac(peer)} dev ${overlayTunnel} dst ${peer} self permanent`);
    await this.#run('bridge', ['-batch', '-'], `${entries.join('\n')}\n`);
    for (const peer of added) this.#peers.add(peer);
  }

  /** Ends the tunnel: `--cleanup`. */
  async remove(): Promise<void> {
    if (await this.#exists()) await this.#ip([`link del ${overlayTunnel}`]);
  }

  #exists(): Promise<boolean> {
    return this.#run('ip', ['link', 'show', overlayTunnel]).then(
      () => true,
      () => false,
    );
  }

  async #list(args: readonly string[]): Promise<readonly Way[]> {
    return JSON.parse((await this.#run('ip', ['-j', ...args])) || '[]') as readonly Way[]; // iproute2's own format
  }

  async #ip(commands: readonly string[]): Promise<void> {
    await this.#run('ip', ['-batch', '-'], `${commands.join('\n')}\n`);
  }
}

/** Tells this network from others that may use the same port. */
const tunnelId = 70;

/** `10.0.0.2` is at `02:46:0a:00:00:02`: locally administered, and the same for everybody. */
export function tunnelMac(address: string): string {
  const digits = ipv4Number(address).toString(16).padStart(8, '0');
  return ['02', '46', ...(digits.match(/../g) ?? [])].join(':');
}
