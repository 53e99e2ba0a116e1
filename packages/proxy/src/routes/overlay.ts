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
interface Way {
  readonly dst?: string;
  readonly gateway?: string;
  readonly dev?: string;
  readonly prefsrc?: string;
  readonly type?: string;
}

/**
 * The way to pods of nodes that are no neighbours. Routers between the nodes know nothing of pods: their packets travel inside others from node to node
 * (VXLAN). Nobody has to tell anybody anything for that, since a node's end of the tunnel is named after its address.
 */
export class Overlay {
  readonly #run: RunCommand;
  /** What the kernel has been told. */
  readonly #peers = new Set<Ip>();

  constructor(run: RunCommand) {
    this.#run = run;
  }

  /**
   * Says which routes go through the tunnel, and makes that where one does.
   * @param own the addresses of this node's pods: the first, which no pod gets, is the node's own in the tunnel
   * @param onFailure called if the tunnel cannot be set up; routes to other subnets then fail, and the others do not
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

  /** The networks that the host's interfaces are in. */
  async #neighbourhood(): Promise<readonly Ipv4Range[]> {
    const ways = parseWays(await this.#run('ip', ['-j', '-4', 'route', 'show', 'proto', 'kernel']));
    return ways.flatMap(({ dst = '', gateway }) => (gateway === undefined ? (parseIpv4Range(dst) ?? []) : []));
  }

  async #open(peers: readonly Ip[], range: Ipv4Range): Promise<void> {
    if (!(await this.#exists())) {
      this.#peers.clear();
      // The interface that packets leave by: the tunnel has room for what fits through it, less its own headers.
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

  /** Ends the tunnel: `--cleanup`. */
  async remove(): Promise<void> {
    if (await this.#exists()) await this.#ip([safe`link del ${overlayTunnel}`]);
  }

  #exists(): Promise<boolean> {
    return this.#run('ip', ['link', 'show', overlayTunnel]).then(
      () => true,
      () => false,
    );
  }

  /** The interface and source address towards the first peer that this host has a route to. @throws CommandError */
  async #uplink(peers: readonly Ip[]): Promise<{ readonly dev: SafeText; readonly prefsrc: Ip }> {
    for (const peer of peers) {
      // `ip` fails if there is no route.
      const [way] = parseWays(await this.#run('ip', ['-j', '-4', 'route', 'get', peer]).catch(() => ''));
      const prefsrc = parseIp(way?.prefsrc ?? '');
      if (way?.dev !== undefined && way.type !== 'local' && prefsrc !== undefined) return { dev: safeName(way.dev), prefsrc };
    }
    throw new CommandError(`this host has no route to ${peers.join(', ')}`);
  }

  async #ip(commands: readonly SafeText[]): Promise<void> {
    await this.#run('ip', ['-batch', '-'], script(commands));
  }
}

function parseWays(text: string): readonly Way[] {
  return JSON.parse(text || '[]') as readonly Way[]; // iproute2's own format
}

/** Tells this network from others that may use the same port. */
const tunnelId = 70;

/** `10.0.0.2` is at `02:46:0a:00:00:02`: locally administered, and the same for everybody. */
export function tunnelMac(address: string): SafeText {
  const bytes = ipv4Number(address).toString(16).padStart(8, '0').match(/../g) ?? [];
  return bytes.reduce((mac: SafeText, byte) => safe`${mac}:${safeName(byte)}`, safe`02:46`);
}
