import { familyOf, safe } from '@flotilla/base';
import { enableIpv6Forwarding, ipv6Problem } from '@flotilla/system';
import { type Config, serviceCidrs } from '../config.js';
import { renderShieldTable, shieldTable } from '../dataplane/userspace/range-shield.js';
import { KernelTable, type KernelTableDeps } from '../kernel-table/kernel-table.js';
import { nftFamilyKeywords } from '../plan/ip-address.js';
import { RouteTable } from '../routes/route-table.js';
import { AcceptRules } from './accept-rules.js';

/**
 * Maintains the host settings that depend on no Service or pod: IPv6 routing, iptables accept rules for cluster traffic and, in
 * userspace mode, the Service CIDR's exemption from hostPort rules.
 * @returns a sync function for a `SyncLoop`
 */
export function hostRules(
  config: Config,
  isUserspace: boolean,
  deps: KernelTableDeps,
  hasGatewayIpv6 = () => false,
): () => Promise<boolean> {
  const accept = new AcceptRules(config, deps.run, deps.log);
  const routes = new RouteTable(deps.run, deps.log);
  const shields = (isUserspace ? serviceCidrs(config) : []).map((range) => {
    const name = safe`${nftFamilyKeywords[familyOf(range)].table} ${shieldTable}`;
    return new KernelTable({ ...deps, name, empty: renderShieldTable(range) });
  });
  return async () => {
    // Only log a failure: userspace mode also runs on hosts without nftables, which have no hostPort rules to
    // exempt Services from.
    for (const shield of shields)
      await shield
        .apply(new Map())
        .catch((err: unknown) => deps.log.debug({ err }, 'failed to exempt the Service CIDR from hostPort rules'));
    const isComplete = await accept.sync(hasGatewayIpv6());
    // IPv6 is set up here and not at startup, so that IPv4 works on a host where this fails.
    const range = config.serviceRange6;
    if (range === undefined || ipv6Problem() !== undefined) return isComplete;
    enableIpv6Forwarding();
    await (isUserspace ? routes.makeLocal(range) : routes.makeTranslatable({ text: range }));
    return isComplete;
  };
}
