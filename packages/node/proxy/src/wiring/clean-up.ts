import type { Logger } from '@flotilla/base';
import { resetsTable } from '../avoidance/reset-connections.js';
import { responderTable } from '../avoidance/responder.js';
import { runCommand } from '../command.js';
import { servicesTable } from '../dataplane/nftables/services-table.js';
import { shieldTable } from '../dataplane/userspace/range-shield.js';
import { removeAcceptRules } from '../host/accept-rules.js';
import { clampTable } from '../host/host-rules.js';
import { removeTables } from '../kernel-table/remove-tables.js';
import { podsTable } from '../policies/pods-table.js';
import { Overlay } from '../routes/overlay.js';
import { RouteTable } from '../routes/route-table.js';
import { removeRoutingRules } from '../routes/routing-rules.js';
import { tunnelTable } from '../routes/tunnel-guard.js';
import { leaveMesh } from '../wireguard/node-network.js';

/** Removes the proxy's rules, routes and interfaces from the host. */
export async function cleanUp(log: Logger): Promise<void> {
  await removeTables([servicesTable, podsTable, shieldTable, clampTable, tunnelTable, responderTable, resetsTable], runCommand);
  await removeAcceptRules(runCommand);
  await leaveMesh(runCommand);
  await removeRoutingRules(runCommand);
  await new RouteTable(runCommand, log).removeAll();
  await new Overlay(runCommand).remove();
}
