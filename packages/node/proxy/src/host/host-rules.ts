import { familyOf, parseSubnet, type SafeText, type Subnet, safe, subnetOf } from '@flotilla/base';
import { canaryChain, enableIpv6Forwarding, ipv6Problem } from '@flotilla/system';
import { type Config, serviceCidrs } from '../config.ts';
import { servicesTable } from '../dataplane/nftables/services-table.ts';
import { renderShieldTable, shieldTable } from '../dataplane/userspace/range-shield.ts';
import { sourceTable } from '../gateway-source/source-table.ts';
import { KernelTable, type KernelTableDeps } from '../kernel-table/kernel-table.ts';
import { removeTables } from '../kernel-table/remove-tables.ts';
import { untilReload } from '../kernel-table/until-reload.ts';
import { nftFamilyKeywords } from '../plan/ip-address.ts';
import { RouteTable } from '../routes/route-table.ts';
import { preferMainTable } from '../routes/routing-rules.ts';
import { AcceptRules } from './accept-rules.ts';

export const clampTable = 'flotilla-mss';

/**
 * Maintains the host settings that depend on no Service or pod: the Service CIDRs' routes, routing rules, IPv6 forwarding, MSS clamping, iptables accept
 * rules for cluster traffic and, in userspace mode, the Service CIDR's exemption from hostPort rules.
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
  const podRanges = [config.podRange?.text, config.podRange6].flatMap((range) => parseSubnet(range ?? '') ?? []);
  const clamps = podRanges.map((range) => {
    const name = safe`${nftFamilyKeywords[familyOf(range)].table} ${clampTable}`;
    return new KernelTable({ ...deps, name, empty: renderClampTable(range) });
  });
  const routeServices = (range: Subnet) => (isUserspace ? routes.makeLocal(range) : routes.makeTranslatable({ text: range }));
  const removeOtherMode = untilReload(deps, () =>
    removeTables(isUserspace ? [servicesTable, sourceTable] : [shieldTable], deps.run).catch((err: unknown) =>
      deps.log.debug({ err }, 'failed to remove the table of the other proxy mode'),
    ),
  );

  return async () => {
    if (!config.loopbackServices) await removeOtherMode();
    // Only log a failure: a kernel without routing rules has no VPN's rule either.
    for (const range of [...podRanges, ...(isUserspace ? [] : serviceCidrs(config))])
      await preferMainTable(range, deps.run).catch((err: unknown) => deps.log.debug({ err }, 'failed to add a routing rule'));
    // Without clamping, which a user namespace may forbid, pods rely on path MTU discovery.
    for (const clamp of clamps)
      await clamp.apply(new Map()).catch((err: unknown) => deps.log.debug({ err }, 'failed to clamp the MSS'));
    // Only log a failure: userspace mode also runs on hosts without nftables, which have no hostPort rules to
    // exempt Services from.
    for (const shield of shields)
      await shield
        .apply(new Map())
        .catch((err: unknown) => deps.log.debug({ err }, 'failed to exempt the Service CIDR from hostPort rules'));
    const isComplete = await accept.sync(hasGatewayIpv6());
    if (!config.loopbackServices) await routeServices(subnetOf(config.serviceRange.text));
    // IPv6 is set up here and not at startup, so that IPv4 works on a host where this fails.
    const range = config.serviceRange6;
    if (range === undefined || ipv6Problem() !== undefined) return isComplete;
    enableIpv6Forwarding();
    await routeServices(range);
    return isComplete;
  };
}

/** Fits pods' TCP segments to their route, which may allow less than the pod's MTU: over a VPN, or since the host's MTU was lowered. */
function renderClampTable(pods: Subnet): SafeText {
  const ip = nftFamilyKeywords[familyOf(pods)].table;
  const clamp = safe`tcp flags & syn == syn tcp option maxseg size set rt mtu`;
  return safe`table ${ip} ${clampTable} {
comment "Fits the TCP segments of pods to their path, by flotilla proxy"
${canaryChain}
chain forwarded {
type filter hook forward priority -150;
${ip} saddr ${pods} ${clamp}
${ip} daddr ${pods} ${clamp}
}
}`;
}
