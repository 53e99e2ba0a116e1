import { serviceCidrs } from '../config.ts';
import { hostRules } from '../host/host-rules.ts';
import { Overlay } from '../routes/overlay.ts';
import { TunnelGuard } from '../routes/tunnel-guard.ts';
import { SyncLoop } from '../sync-loop.ts';
import { WarningReporter } from '../warnings.ts';
import type { WireguardConfig } from '../wireguard/flags.ts';
import { openNodeNetwork } from '../wireguard/node-network.ts';
import { gatewaySourceLoop } from './gateway-source.ts';
import type { ProxyNode } from './node.ts';
import { gatewayReportLoop } from './report-gateway.ts';
import type { ServiceRules } from './service-rules.ts';

export interface PodNetwork {
  /** The loops that a change of the host's links, addresses or routes concerns. */
  readonly loops: readonly SyncLoop[];
  readonly hostLoop: SyncLoop;
  /** Undefined if another program routes the pods. */
  readonly routesLoop: SyncLoop | undefined;
  wireguardProblem(): ReturnType<typeof openNodeNetwork>['problem'];
  run(signal: AbortSignal): Promise<void> | undefined;
  close(): Promise<unknown>;
}

/** Creates the loops that maintain the routes to other nodes' pods and the host's rules, and check for overlapping networks. */
export function openPodNetwork(node: ProxyNode, wireguard: WireguardConfig | undefined, services: ServiceRules): PodNetwork {
  const { options, config, context, kernel, hasSynced } = node;
  const { log } = context;
  const network = openNodeNetwork(wireguard, {
    ...kernel,
    ...node.informers,
    nodeName: config.nodeName,
    clusterCidrs: node.clusterCidrs,
    serviceCidrs: serviceCidrs(config),
    table: node.routes,
    overlay: new Overlay(kernel.run),
    guard: new TunnelGuard(kernel),
    warnings: new WarningReporter(node.warn, log),
    annotate: node.annotate,
  });

  const checkOverlaps = async () => !hasSynced() || services.overlaps.sync(node.own()).then(() => true);
  const applyHostRules = hostRules(config, services.dataPlane.name === 'userspace', kernel, services.gateway?.isServing);
  const overlapLoop = new SyncLoop('checking for overlapping networks', checkOverlaps, context);
  const routesLoop = new SyncLoop('applying routes', async () => !hasSynced() || network.sync(), context);
  const hostLoop = new SyncLoop('applying host rules', applyHostRules, context);
  const { gateway } = services;
  const { nodeKubeconfig } = options;
  const reportLoops = gateway && nodeKubeconfig ? [gatewayReportLoop(node, gateway, nodeKubeconfig)] : [];
  // In userspace mode, the connections that the proxy relays for pods would look like the gateway's.
  const sourceLoops = services.dataPlane.name === 'nftables' ? [gatewaySourceLoop(node)] : [];

  return {
    loops: [overlapLoop, ...reportLoops, ...sourceLoops, ...(config.podRoutes ? [routesLoop, hostLoop] : [])],
    hostLoop,
    routesLoop: config.podRoutes ? routesLoop : undefined,
    wireguardProblem: () => network.problem,
    run: (signal) => network.run?.(() => routesLoop.changed(), signal),
    close: () => Promise.all([routesLoop, hostLoop, overlapLoop, ...reportLoops, ...sourceLoops].map((loop) => loop.close())),
  };
}
