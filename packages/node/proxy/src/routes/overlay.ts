import {
  familyOf,
  hostCidr,
  type Ip,
  type IpFamily,
  ipFamilies,
  ipOf,
  ipv4Number,
  isInCidr,
  isIpv4,
  parseIp,
  portOf,
  type SafeText,
  safe,
  safeInteger,
  safeName,
} from '@flotilla/base';
import { CommandError, type RunCommand, script } from '../command.js';
import { overlayPort, overlayTunnel } from '../limits.js';
import type { PodRoute } from '../plan/plan-routes.js';

/** A row of `ip -j route`. */
interface RouteRow {
  readonly dst?: string;
  readonly gateway?: string;
  readonly dev?: string;
  readonly prefsrc?: string;
  readonly type?: string;
}

/**
 * A VXLAN overlay to nodes on other subnets, whose routers do not know the pod CIDRs. It needs no
 * coordination, because each node's tunnel MAC address is derived from its IP. It runs over IPv4,
 * and also carries IPv6 between nodes that share no IPv6 subnet.
 */
export class Overlay {
  readonly #run: RunCommand;
  /** The tunnel's own addresses, and the next hops whose neighbor and FDB entries are installed. */
  readonly #installed = new Set<Ip>();

  constructor(run: RunCommand) {
    this.#run = run;
  }

  /**
   * Marks the routes that need the tunnel, and creates the tunnel if there are any.
   * @param own this node's addresses in the tunnel
   * @param onFailure called if the tunnel cannot be set up; only routes to other subnets then fail
   * @throws CommandError
   */
  async route(
    routes: readonly PodRoute[],
    own: readonly Ip[],
    onFailure: (error: unknown) => void,
  ): Promise<readonly PodRoute[]> {
    if (own.length === 0 || routes.length === 0) return routes;
    const families = [...new Set(['IPv4' as const, ...routes.map(({ via }) => familyOf(via))])];
    const networks = (await Promise.all(families.map((family) => this.#neighbourhood(family)))).flat();
    const isNear = (ip: Ip) => networks.some((network) => isInCidr(ip, network));
    const peers = new Map<Ip, Ip>();
    const planned = routes.map(({ destination, via, underlay = via }) => {
      const isDirect = familyOf(via) === familyOf(destination) && isNear(via) && isNear(underlay);
      if (isDirect || !isIpv4(underlay)) return { destination, via };
      // An IPv6 route needs an IPv6 next hop, which only selects the peer's MAC address.
      const hop = familyOf(destination) === 'IPv4' ? underlay : ipOf(`fe80::${underlay}`);
      peers.set(hop, underlay);
      return { destination, via: hop, tunnel: true };
    });
    if (peers.size > 0) await this.#open(peers, own).catch(onFailure);
    return planned;
  }

  /** The host's directly connected subnets. In IPv6 a network manager may add them instead of the kernel. */
  async #neighbourhood(family: IpFamily): Promise<readonly string[]> {
    const listed = await (family === 'IPv4'
      ? this.#run('ip', ['-j', '-4', 'route', 'show', 'proto', 'kernel'])
      : this.#run('ip', ['-j', '-6', 'route', 'show', 'type', 'unicast']));
    return parseRouteRows(listed).flatMap(({ dst = '', gateway }) => (gateway === undefined && dst.includes('/') ? dst : []));
  }

  /** @param peers the IPv4 address of the node behind each next hop */
  async #open(peers: ReadonlyMap<Ip, Ip>, own: readonly Ip[]): Promise<void> {
    if (!(await this.#exists())) {
      this.#installed.clear();
      // The tunnel's MTU is that of the uplink interface minus the VXLAN headers.
      const { dev, prefsrc } = await this.#uplink([...new Set(peers.values())]);
      await this.#ip([
        safe`link add ${overlayTunnel} address ${tunnelMac(prefsrc)} type vxlan id ${safeInteger(tunnelId)} local ${prefsrc} dev ${dev} dstport ${portOf(overlayPort)} nolearning`,
        safe`link set ${overlayTunnel} up`,
      ]);
    }
    // One family at a time, so that IPv4 works on a host where IPv6 fails.
    for (const family of ipFamilies) {
      const isNew = (ip: Ip) => familyOf(ip) === family && !this.#installed.has(ip);
      const addresses = own.filter(isNew);
      const added = [...peers].filter(([hop]) => isNew(hop));
      if (addresses.length + added.length === 0) continue;
      await this.#ip([
        ...addresses.map((ip) => safe`addr replace ${hostCidr(ip)} dev ${overlayTunnel}${family === 'IPv6' ? ' nodad' : ''}`),
        ...added.map(([hop, peer]) => safe`neigh replace ${hop} lladdr ${tunnelMac(peer)} dev ${overlayTunnel} nud permanent`),
      ]);
      const entries = added.map(
        ([, peer]) => safe`fdb replace ${tunnelMac(peer)} dev ${overlayTunnel} dst ${peer} self permanent`,
      );
      await this.#run('bridge', ['-batch', '-'], script(entries));
      for (const ip of [...addresses, ...added.map(([hop]) => hop)]) this.#installed.add(ip);
    }
  }

  /** Deletes the tunnel, for `--cleanup`. */
  async remove(): Promise<void> {
    if (await this.#exists()) await this.#ip([safe`link del ${overlayTunnel}`]);
  }

  #exists(): Promise<boolean> {
    return this.#run('ip', ['link', 'show', overlayTunnel]).then(
      () => true,
      () => false,
    );
  }

  /**
   * The interface and source address towards the first peer that this host has a route to.
   * @throws CommandError
   */
  async #uplink(peers: readonly Ip[]): Promise<{ readonly dev: SafeText; readonly prefsrc: Ip }> {
    for (const peer of peers) {
      // `ip route get` fails if there is no route to the peer. In that case, try the next peer.
      const [way] = parseRouteRows(await this.#run('ip', ['-j', '-4', 'route', 'get', peer]).catch(() => ''));
      const prefsrc = parseIp(way?.prefsrc ?? '');
      if (way?.dev !== undefined && way.type !== 'local' && prefsrc !== undefined) return { dev: safeName(way.dev), prefsrc };
    }
    throw new CommandError(`this host has no route to ${peers.join(', ')}`);
  }

  async #ip(commands: readonly SafeText[]): Promise<void> {
    await this.#run('ip', ['-batch', '-'], script(commands));
  }
}

function parseRouteRows(text: string): readonly RouteRow[] {
  return JSON.parse(text || '[]') as readonly RouteRow[]; // The cast is safe, because this is the JSON format of `ip -j route`.
}

/** The VXLAN network identifier (VNI), which separates this overlay from others on the port. */
const tunnelId = 70;

/** Derives a locally administered MAC address from a node IP: `10.0.0.2` is `02:46:0a:00:00:02`. */
export function tunnelMac(address: string): SafeText {
  const bytes = ipv4Number(address).toString(16).padStart(8, '0').match(/../g) ?? [];
  return bytes.reduce((mac: SafeText, byte) => safe`${mac}:${safeName(byte)}`, safe`02:46`);
}
