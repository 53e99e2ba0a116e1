import { type Cidr, cidrsOverlap, parseCidr } from '@flotilla/base';

/** Marks the proxy's routes (`proto 70`), so that it never changes any others. */
export const routeProtocol = 70;

/** A row of `ip -j route show`. */
export interface ListedRoute {
  readonly dst: string;
  readonly dev?: string;
  readonly gateway?: string;
  readonly protocol?: string;
}

/** The host's routes that the Service CIDR would shadow. */
export function serviceClashes(routes: readonly ListedRoute[], range: Cidr): readonly ListedRoute[] {
  return routes.filter((route) => {
    const network = overlapping(route, range);
    // A route to a wider network through a gateway, such as a VPN's `10.0.0.0/8`, is no more a conflict than the default route.
    return network !== undefined && (isConnectedRoute(route) || network.prefix >= range.prefix);
  });
}

/**
 * The connected subnets that overlap the cluster CIDR. Other routes are ignored, because a CNI
 * plugin may have added them for the pods.
 * @param own this node's pod CIDRs, which may be on a bridge
 */
export function podClashes(routes: readonly ListedRoute[], range: Cidr, own: readonly Cidr[]): readonly ListedRoute[] {
  return routes.filter((route) => {
    const network = overlapping(route, range);
    return (
      network !== undefined &&
      isConnectedRoute(route) &&
      !own.some((mine) => network.prefix >= mine.prefix && cidrsOverlap(network, mine))
    );
  });
}

export function routeText({ dst, gateway, dev }: ListedRoute): string {
  return [dst, gateway && `via ${gateway}`, dev && `dev ${dev}`].filter(Boolean).join(' ');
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
