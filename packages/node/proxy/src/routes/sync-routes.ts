import type { Node } from '@flotilla/api';
import { errorMessage, type Subnet } from '@flotilla/base';
import { planRoutes, tunnelIps } from '../plan/plan-routes.js';
import type { WarningReporter } from '../warnings.js';
import type { Overlay } from './overlay.js';
import type { RouteTable } from './route-table.js';

export interface RouteSyncDeps {
  readonly nodeName: string;
  readonly clusterCidrs: readonly Subnet[];
  readonly table: RouteTable;
  readonly overlay: Overlay;
  readonly warnings: WarningReporter;
}

/**
 * Sets the routes to the pods of other nodes. A node whose route fails gets a warning.
 * @returns false if it should be retried
 * @throws CommandError after all other routes were set, if a stale one cannot be removed
 */
export async function syncRoutes(nodes: readonly Node[], deps: RouteSyncDeps): Promise<boolean> {
  const { nodeName, clusterCidrs, table, overlay } = deps;
  const plan = planRoutes(nodes, nodeName, clusterCidrs);
  const own = tunnelIps(nodes.find(({ metadata }) => metadata.name === nodeName));
  let tunnelError: unknown;
  const routes = await overlay.route(plan.routes, own, (error) => {
    tunnelError = error;
  });
  const failures = await table.sync(routes);
  const failed = failures.flatMap(({ route, error }) => {
    const object = plan.nodes.get(route.destination);
    const cause = errorMessage(route.tunnel === true ? (tunnelError ?? error) : error);
    const message = `${nodeName} failed to route pod CIDR ${route.destination}: ${cause}`;
    return object === undefined ? [] : [{ object, reason: 'FailedToCreateRoute', message }];
  });
  deps.warnings.report([...plan.warnings, ...failed]);
  const unexplained = failures.find(({ route }) => !plan.nodes.has(route.destination))?.error ?? tunnelError;
  if (unexplained !== undefined) throw unexplained;
  return failures.length === 0;
}
