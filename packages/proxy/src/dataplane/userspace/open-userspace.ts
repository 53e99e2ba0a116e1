import { type Ipv4Range, subnetOf } from '@flotilla/base';
import { claimPort } from '../../limits.js';
import { firstAddress, isLoopback } from '../../plan/ip-address.js';
import type { RouteTable } from '../../routes/route-table.js';
import type { DataPlane } from '../data-plane.js';
import { type ClaimDeps, RangeClaim } from './range-claim.js';
import type { PortDeps } from './rule-port.js';
import { UserspaceDataPlane } from './userspace.js';

export interface UserspaceDeps extends ClaimDeps, Pick<PortDeps, 'allows'> {
  readonly routes: Pick<RouteTable, 'makeLocal'>;
  /** Rules have to be applied again: this process may now listen on the Services' addresses. */
  readonly onChanged: () => void;
}

/**
 * Makes the Services' addresses local to this host, where they are not, and claims them.
 * @throws CommandError without the right to set routes. @throws ConfigError when the addresses cannot be listened on
 */
export async function openUserspace(serviceRange: Ipv4Range, deps: UserspaceDeps, reason?: string): Promise<DataPlane> {
  const host = firstAddress(serviceRange);
  if (!isLoopback(host)) await deps.routes.makeLocal(subnetOf(serviceRange.text));
  const claim = new RangeClaim({ host, port: claimPort }, deps, deps.onChanged);
  await claim.start();
  return new UserspaceDataPlane({ ...deps, claim, reason });
}
