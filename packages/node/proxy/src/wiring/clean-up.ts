import type { Logger } from '@flotilla/base';
import { resetsTable } from '../avoidance/reset-connections.ts';
import { responderTable } from '../avoidance/responder.ts';
import { runCommand } from '../command.ts';
import { servicesTable } from '../dataplane/nftables/services-table.ts';
import { shieldTable } from '../dataplane/userspace/range-shield.ts';
import { sourceTable } from '../gateway-source/source-table.ts';
import { removeAcceptRules } from '../host/accept-rules.ts';
import { clampTable } from '../host/host-rules.ts';
import { removeTables } from '../kernel-table/remove-tables.ts';
import { podsTable } from '../policies/pods-table.ts';
import { Overlay } from '../routes/overlay.ts';
import { RouteTable } from '../routes/route-table.ts';
import { removeRoutingRules } from '../routes/routing-rules.ts';
import { tunnelTable } from '../routes/tunnel-guard.ts';
import { leaveMesh } from '../wireguard/node-network.ts';

/** Removes the proxy's rules, routes and interfaces from the host. */
export async function cleanUp(log: Logger): Promise<void> {
  const tables = [
    servicesTable,
    podsTable,
    shieldTable,
    clampTable,
    tunnelTable,
    responderTable,
    resetsTable,
    sourceTable,
  ] as const;
  await removeTables(tables, runCommand);
  await removeAcceptRules(runCommand);
  await leaveMesh(runCommand);
  await removeRoutingRules(runCommand);
  await new RouteTable(runCommand, log).removeAll();
  await new Overlay(runCommand).remove();
}
