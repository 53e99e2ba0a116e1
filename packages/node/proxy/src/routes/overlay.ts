import {
  type Ip,
  type Ipv4Range,
  inRange,
  ipv4Number,
  isIpv4,
  parseIp,
  parseIpv4Range,
  portOf,
  type SafeText,
  safe,
  safeInteger,
  safeName,
} from '@flotilla/base';
import { CommandError, type RunCommand, script } from '../command.js';
import { overlayPort, overlayTunnel } from '../limits.js';
import { firstAddress } from '../plan/ip-address.js';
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
 * coordination, because each node's tunnel MAC address is derived from its IP.
 */
export class Overlay {
  readonly #run: RunCommand;
  /** The peers whose neighbor and FDB entries are installed. */
  readonly #peers = new Set<Ip>();

  constructor(run: RunCommand) {
    this.#run = run;
  }

  /**
   * Marks the routes that need the tunnel, and creates the tunnel if there are any.
   * @param own this node's pod CIDRs; the network address of the first is the node's tunnel IP
   * @param onFailure called if the tunnel cannot be set up; only routes to other subnets then fail
   * @throws CommandError
   */
  async route(
    routes: readonly PodRoute[],
    own: readonly Ipv4Range[],
    onFailure: (error: unknown) => void,
  ): Promise<readonly PodRoute[]> {
    const [range] = own;
    const remote = routes.filter(({ via }) => isIpv4(via));
    if (range === undefined || remote.length === 0) return routes;
    const networks = await this.#neighbourhood();
    const far = new Set(remote.filter(({ via }) => !networks.some((network) => inRange(network, via))).map(({ via }) => via));
    if (far.size === 0) return routes;
    await this.#open([...far], range).catch(onFailure);
    return routes.map((route) => (far.has(route.via) ? { ...route, tunnel: true } : route));
  }

  /** The host's directly connected subnets. */
  async #neighbourhood(): Promise<readonly Ipv4Range[]> {
    const ways = parseRouteRows(await this.#run('ip', ['-j', '-4', 'route', 'show', 'proto', 'kernel']));
    return ways.flatMap(({ dst = '', gateway }) => (gateway === undefined ? (parseIpv4Range(dst) ?? []) : []));
  }

  async #open(peers: readonly Ip[], range: Ipv4Range): Promise<void> {
    if (!(await this.#exists())) {
      this.#peers.clear();
      // The tunnel's MTU is that of the uplink interface minus the VXLAN headers.
      const { dev, prefsrc } = await this.#uplink(peers);
      await this.#ip([
        safe`link add ${overlayTunnel} address ${tunnelMac(prefsrc)} type vxlan id ${safeInteger(tunnelId)} local ${prefsrc} dev ${dev} dstport ${portOf(overlayPort)} nolearning`,
        safe`addr add ${firstAddress(range)}/32 dev ${overlayTunnel}`,
        safe`link set ${overlayTunnel} up`,
      ]);
    }
    const added = peers.filter((peer) => !this.#peers.has(peer));
    if (added.length === 0) return;
    await this.#ip(added.map((peer) => safe`neigh replace ${peer} lladdr ${tunnelMac(peer)} dev ${overlayTunnel} nud permanent`));
    const entries = added.map((peer) => safe`fdb replace ${tunnelMac(peer)} dev ${overlayTunnel} dst ${peer} self permanent`);
    await this.#run('bridge', ['-batch', '-'], script(entries));
    for (const peer of added) this.#peers.add(peer);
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
