import { networkInterfaces } from 'node:os';
import { isInCidr, parseSubnet, subnetOf } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import type { RunCommand } from '../command.ts';
import type { Config } from '../config.ts';
import { sourceTable } from '../gateway-source/source-table.ts';
import { probeExpressions } from '../kernel-table/kernel-options.ts';
import type { KernelTableDeps } from '../kernel-table/kernel-table.ts';
import { removeTables } from '../kernel-table/remove-tables.ts';
import type { RouteTable } from '../routes/route-table.ts';
import type { DataPlane } from './data-plane.ts';
import { NftablesDataPlane } from './nftables/nftables.ts';
import { servicesTable } from './nftables/services-table.ts';
import { nftablesProblem } from './nftables/support.ts';
import { openUserspace, type UserspaceDeps } from './userspace/open-userspace.ts';
import { shieldTable } from './userspace/range-shield.ts';
import { UserspaceDataPlane } from './userspace/userspace.ts';

export interface DataPlaneDeps extends UserspaceDeps, KernelTableDeps {
  readonly routes: Pick<RouteTable, 'makeLocal' | 'makeTranslatable'>;
}

/**
 * Opens the data plane selected by `--proxy-mode`, and logs the choice.
 * @throws ConfigError if this host does not support the requested mode
 * @throws CommandError without permission to set routes
 */
export async function openDataPlane(config: Config, deps: DataPlaneDeps): Promise<DataPlane> {
  const { expressions, problem } = await nftablesSupport(config, deps.run);
  if (expressions !== undefined) {
    deps.log.info({ mode: 'nftables', ...expressions.IPv4 }, 'proxying Services with nftables');
    await removeTables([shieldTable], deps.run);
    await deps.routes.makeTranslatable(config.serviceRange);
    const loopback = new UserspaceDataPlane({ ...deps, claim: { held: true, close: () => {} } });
    const ranges = {
      podRange: parseSubnet(config.podRange?.text ?? ''),
      podRange6: parseSubnet(config.podRange6 ?? ''),
      serviceRange: subnetOf(config.serviceRange.text),
      serviceRange6: config.serviceRange6,
    };
    return new NftablesDataPlane({ ...ranges, expressions }, { ...deps, loopback });
  }
  if (config.proxyMode === 'nftables') throw new ConfigError(`--proxy-mode=nftables: ${problem}`);
  if (!config.loopbackServices) refuseOwnAddress(config.serviceRange.text);
  deps.log.warn({ mode: 'userspace', why: problem }, 'proxying Services in userspace');
  if (!config.loopbackServices) await removeTables([servicesTable, sourceTable], deps.run);
  return openUserspace(config.serviceRange, deps, problem);
}

/** @returns the kernel's expressions if nftables can be used, or else why it cannot */
async function nftablesSupport({ proxyMode, loopbackServices, serviceRange }: Config, run: RunCommand) {
  if (proxyMode === 'userspace') return { problem: '--proxy-mode=userspace is set' };
  if (loopbackServices) return { problem: `the kernel does not route to ${serviceRange.text}` };
  const expressions = await probeExpressions(run);
  const problem = await nftablesProblem(run, expressions.IPv4);
  return problem === undefined ? { expressions } : { problem };
}

/** In userspace mode the whole Service CIDR becomes local, which would cut the host off from a network in it. */
function refuseOwnAddress(range: string): void {
  for (const [name, addresses = []] of Object.entries(networkInterfaces())) {
    const own = addresses.find(({ address, internal }) => !internal && isInCidr(address, range));
    if (own !== undefined)
      throw new ConfigError(
        `--service-cluster-ip-range: ${range} contains the address ${own.address} of ${name}; install nftables, or choose another CIDR`,
      );
  }
}
