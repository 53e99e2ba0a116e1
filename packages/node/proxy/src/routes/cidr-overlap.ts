import { type Cidr, ConfigError, cidrsOverlap, cidrText, parseCidr } from '@flotilla/base';
import type { RunCommand } from '../command.js';
import { routeProtocol } from '../limits.js';

/** A row of `ip -j route show`. */
export interface ListedRoute {
  readonly dst: string;
  readonly dev?: string;
  readonly gateway?: string;
  readonly protocol?: string;
}

/** Finds a host route that the Service CIDR would shadow. */
export function serviceClash(routes: readonly ListedRoute[], range: Cidr): ListedRoute | undefined {
  return routes.find((route) => {
    const network = overlapping(route, range);
    // A route to a wider network through a gateway, such as a VPN's `10.0.0.0/8`, is no more a conflict than the default route.
    return network !== undefined && (isConnectedRoute(route) || network.prefix >= range.prefix);
  });
}

/**
 * Finds a connected subnet that overlaps the cluster CIDR. Other routes are ignored, because a CNI
 * plugin may have added them for the pods.
 * @param own this node's pod CIDRs, which may be on a bridge
 */
export function podClash(routes: readonly ListedRoute[], range: Cidr, own: readonly Cidr[]): ListedRoute | undefined {
  return routes.find((route) => {
    const network = overlapping(route, range);
    return (
      network !== undefined &&
      isConnectedRoute(route) &&
      !own.some((mine) => network.prefix >= mine.prefix && cidrsOverlap(network, mine))
    );
  });
}

/**
 * @throws ConfigError naming the overlapping route
 * @throws CommandError
 */
export async function refuseServiceClash(range: Cidr, run: RunCommand): Promise<void> {
  refuse('--service-cluster-ip-range', range, serviceClash(await listRoutes(range, run), range));
}

/**
 * Throws a ConfigError if a subnet that the host is connected to overlaps the cluster CIDR.
 * @param own this node's pod CIDRs, which may be on a bridge and are no conflict
 */
export async function refusePodClash(range: Cidr, own: readonly Cidr[], run: RunCommand): Promise<void> {
  const routes = await listRoutes(range, run);
  // On a node without a pod CIDR, do not count bridges as conflicts: a CNI plugin allocates its pod IPs, and
  // puts part of the cluster CIDR on a bridge.
  const links = own.length > 0 ? '' : await run('ip', ['-j', 'link', 'show', 'type', 'bridge']);
  // The cast is safe, because this is the JSON format of `ip -j link show`.
  const bridges = (JSON.parse(links || '[]') as readonly { readonly ifname?: string }[]).map(({ ifname }) => ifname);
  const isPluginBridge = (route: ListedRoute) =>
    bridges.includes(route.dev) && (parseCidr(route.dst)?.prefix ?? range.prefix) >= range.prefix;
  refuse(
    '--cluster-cidr',
    range,
    podClash(
      routes.filter((route) => !isPluginBridge(route)),
      range,
      own,
    ),
  );
}

function refuse(flag: string, range: Cidr, clash: ListedRoute | undefined): void {
  if (clash === undefined) return;
  const way = [clash.gateway && `via ${clash.gateway}`, clash.dev && `dev ${clash.dev}`].filter(Boolean).join(' ');
  throw new ConfigError(`${flag}: ${cidrText(range)} overlaps a network of this host: ${clash.dst} ${way}; choose another CIDR`);
}

async function listRoutes({ family }: Cidr, run: RunCommand): Promise<readonly ListedRoute[]> {
  // The cast is safe, because this is the JSON format of `ip -j route show`.
  return JSON.parse((await run('ip', ['-j', family === 4 ? '-4' : '-6', 'route', 'show'])) || '[]') as readonly ListedRoute[];
}

/**
 * The route's subnet, if it overlaps the range and is not the proxy's. Host routes, which lead to
 * pods, are ignored.
 */
function overlapping({ dst, protocol }: ListedRoute, range: Cidr): Cidr | undefined {
  const network = parseCidr(dst);
  return network !== undefined && protocol !== String(routeProtocol) && cidrsOverlap(network, range) ? network : undefined;
}

/** Whether this is a connected route, which the kernel adds for each interface address, or a router advertises. */
function isConnectedRoute({ protocol, gateway }: ListedRoute): boolean {
  return protocol === 'kernel' || (protocol === 'ra' && gateway === undefined);
}
