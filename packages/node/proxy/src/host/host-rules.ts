import { safe, subnetOf } from '@flotilla/base';
import type { Config } from '../config.js';
import { renderShieldTable, shieldTable } from '../dataplane/userspace/range-shield.js';
import { KernelTable, type KernelTableDeps } from '../kernel-table/kernel-table.js';
import { AcceptRules } from './accept-rules.js';

/**
 * Maintains the firewall rules that depend only on flags: iptables accept rules for cluster traffic and, in
 * userspace mode, the Service CIDR's exemption from hostPort rules.
 * @returns a sync function for a `SyncLoop`
 */
export function hostRules(config: Config, isUserspace: boolean, deps: KernelTableDeps): () => Promise<boolean> {
  const accept = new AcceptRules(config, deps.run, deps.log);
  const shield = new KernelTable({
    ...deps,
    name: safe`ip ${shieldTable}`,
    empty: renderShieldTable(subnetOf(config.serviceRange.text)),
  });
  return async () => {
    // Only log a failure: userspace mode also runs on hosts without nftables, which have no hostPort rules to
    // exempt Services from.
    if (isUserspace)
      await shield
        .apply(new Map())
        .catch((err: unknown) => deps.log.debug({ err }, 'failed to exempt the Service CIDR from hostPort rules'));
    return accept.sync();
  };
}
