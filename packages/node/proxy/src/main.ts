import { cpus, networkInterfaces } from 'node:os';
import { type EndpointSlice, type Node, resourceTypes, type Service } from '@flotilla/api';
import { parseSubnet } from '@flotilla/base';
import { ApiClient, type Informer, InformerFactory, nodeLoadBalancer, watchOptIn } from '@flotilla/client';
import { EventRecorder } from '@flotilla/controller-kit';
import { connectWithCheckpoints, loadConnection } from '@flotilla/controller-kit/daemon';
import {
  addCheckpointFlags,
  booleanFlag,
  ConfigError,
  type DaemonContext,
  defineDaemon,
  integerFlag,
  listFlag,
  warnIgnored,
  zPages,
} from '@flotilla/process';
import { networkOfNode, watchRuleDeletions } from '@flotilla/system';
import { ChangeMetrics } from './change-metrics.js';
import { CommandError, runCommand } from './command.js';
import { type Config, type Options, readConfig, serviceCidrs } from './config.js';
import { setFlowTimeouts } from './dataplane/nftables/flow-timeouts.js';
import { servicesTable } from './dataplane/nftables/services-table.js';
import { nftablesProblem } from './dataplane/nftables/support.js';
import { openDataPlane } from './dataplane/open-data-plane.js';
import { shieldTable } from './dataplane/userspace/range-shield.js';
import { componentConfig, flagTable } from './flag-table.js';
import { removeAcceptRules } from './host/accept-rules.js';
import { conntrackSize, growConntrackTable } from './host/conntrack-size.js';
import { GatewayAddresses } from './host/gateway-addresses.js';
import { clampTable, hostRules } from './host/host-rules.js';
import { OriginalClients } from './host/original-clients.js';
import { OverlapMonitor } from './host/overlap-monitor.js';
import { watchAddresses } from './host/watch-addresses.js';
import { watchHost } from './host/watch-host.js';
import { removeTables } from './kernel-table/remove-tables.js';
import { conntrackEntries, resyncMs } from './limits.js';
import { registerMetrics, syncMetrics } from './metrics.js';
import { LocalAddonProbes } from './own-addons.js';
import { zoneLabel } from './plan/endpoints.js';
import { isInCidr, isLoopback } from './plan/ip-address.js';
import { nodePortAddresses } from './plan/node-port-addresses.js';
import { otherProxyLabel } from './plan/plan-service.js';
import type { Flow } from './plan/rule.js';
import { openPodFirewall } from './policies/open-pod-firewall.js';
import { podsTable } from './policies/pods-table.js';
import { policiesProblem } from './policies/support.js';
import { isSystemSlice, systemPeers } from './policies/system-peers.js';
import { probeAddresses } from './probes/peers.js';
import { runProbes } from './probes/run-probes.js';
import { Proxier } from './proxier.js';
import { Overlay } from './routes/overlay.js';
import { RouteTable } from './routes/route-table.js';
import { TunnelGuard, tunnelTable } from './routes/tunnel-guard.js';
import { serve } from './serve.js';
import { HealthPorts } from './service-health/health-ports.js';
import { isStuck, proxyHealth } from './service-health/proxy-health.js';
import { discoverServiceRange, watchServiceCidrs } from './service-range.js';
import { SyncLoop } from './sync-loop.js';
import { type EmitWarning, WarningReporter } from './warnings.js';
import { addWireguardFlags, readWireguardFlags, type WireguardFlags } from './wireguard/flags.js';
import { leaveMesh, openNodeNetwork } from './wireguard/node-network.js';

export const daemon = defineDaemon<Options & WireguardFlags>({
  name: 'proxy',
  description: 'Proxies Services, maintains pod routes and enforces NetworkPolicies on a node',
  configKind: 'KubeProxyConfiguration',
  componentConfig,
  flagTable,
  featureGates: [],
  options(command) {
    command.option('--kubeconfig <file>', 'kubeconfig with the API server address and credentials');
    command.option('--master <url>', "the API server's URL; overrides the one in the kubeconfig");
    command.option('--hostname-override <name>', "the node's name (default: the host's)");
    command.option('--bind-address <ip>', 'address of the health and metrics server', '127.0.0.1');
    addCheckpointFlags(command);
    integerFlag(command, 'healthz-port', 'port of the health and metrics server', 10_256, { min: 0, max: 65_535 });
    command.option('--healthz-bind-address <ip:port>', 'serve health checks here instead, and metrics at --metrics-bind-address');
    command.option(
      '--metrics-bind-address <ip:port>',
      'serve metrics on a separate port (default with the flag above: 127.0.0.1:10249)',
    );
    command.option(
      '--proxy-mode <mode>',
      'nftables, userspace, or auto, which uses nftables if it works; iptables and ipvs mean auto',
      'auto',
    );
    command.option(
      '--cluster-cidr <cidr>',
      'pod CIDR of the cluster, or one per IP family; enables routes to other nodes unless it is in 127.0.0.0/8',
    );
    command.option(
      '--service-cluster-ip-range <cidr>',
      "Service CIDR, or one per IP family; if unset, the ServiceCIDR 'kubernetes' overrides the default",
      '10.96.0.0/16',
    );
    booleanFlag(command, 'iptables-localhost-nodeports', 'serve node ports on loopback addresses too', true);
    booleanFlag(command, 'gateway-ipv6', "serve the built-in gateway on the node's IPv6 addresses too", false);
    listFlag(command, 'nodeport-addresses', 'CIDRs of the node IPs that serve node ports (default: the internal IPs)');
    integerFlag(
      command,
      'conntrack-max-per-core',
      "conntrack entries per CPU core; 0 keeps the kernel's limit",
      conntrackEntries.perCore,
      { min: 0 },
    );
    integerFlag(command, 'conntrack-min', 'minimum size of the conntrack table', conntrackEntries.min, { min: 0 });
    command.option('--probe-results-dir <dir>', 'probe the pod network and DNS, and leave the results here for the kubelet');
    addWireguardFlags(command);
    booleanFlag(command, 'cleanup', "remove the proxy's rules and routes, and exit", false);
    command
      .command('check')
      .description("print, as JSON, why this host's kernel cannot route Services or enforce NetworkPolicies; changes nothing")
      .action(async () => {
        const problems = { services: await nftablesProblem(runCommand), policies: await policiesProblem(runCommand) };
        process.stdout.write(`${JSON.stringify(problems)}\n`);
      });
  },
  run: (options, context, isGiven) => withConfigErrors(() => run(options, context, isGiven?.('serviceClusterIpRange') === false)),
});

/** Matches deleted rules that indicate a flush of one of the proxy's tables or iptables chains. */
const flushedRule = / flotilla-[a-z]+ canary | filter (?:FLOTILLA-)?(?:INPUT|FORWARD) /;

interface Informers {
  readonly services: Informer<Service>;
  readonly slices: Informer<EndpointSlice>;
  readonly nodes: Informer<Node>;
}

async function run(options: Options & WireguardFlags, context: DaemonContext, discoversServiceRange: boolean): Promise<void> {
  const { clock, random, log, signal } = context;
  const routes = new RouteTable(runCommand, log);
  const overlay = new Overlay(runCommand);
  if (options.cleanup) {
    await removeTables([servicesTable, podsTable, shieldTable, clampTable, tunnelTable], runCommand);
    await removeAcceptRules(runCommand);
    await leaveMesh(runCommand);
    await routes.removeAll();
    return overlay.remove();
  }
  warnIgnored(log, readConfig(options).ignored);
  const wireguard = readWireguardFlags(options, readConfig(options).podRoutes);
  const client = await connectWithCheckpoints('kube-proxy', options, context);
  const discovered = discoversServiceRange ? await discoverServiceRange(client, signal) : undefined;
  const config = readConfig({ ...options, serviceClusterIpRange: discovered ?? options.serviceClusterIpRange });
  const { nodeName, podRange } = config;
  const factory = new InformerFactory(client);
  const informers = openInformers(factory);
  const watching = factory.run(signal); // Start the informers now, so that they sync while the host's capabilities are checked.
  const synced = () => Object.values(informers).every((informer) => informer.hasSynced);
  const passes = syncMetrics(context.metrics, clock);
  const changes = new ChangeMetrics(context.metrics, clock);
  let conntrackGrown: Promise<void> | undefined;
  let overlapsKnown: Promise<void> | undefined;
  const applyRules = async (): Promise<boolean> => {
    if (!synced()) return true;
    overlapsKnown ??= overlaps
      .sync(informers.nodes.get(nodeName))
      .catch((err: unknown) => log.debug({ err }, 'failed to list the routes'));
    await overlapsKnown;
    const beginMs = clock.monotonicMs();
    const applied = changes.startSync();
    const isComplete = await proxier.sync().catch((error: unknown) => {
      passes.failed();
      throw error;
    });
    applied();
    passes.succeeded((clock.monotonicMs() - beginMs) / 1_000);
    if (dataPlane.name === 'nftables') conntrackGrown ??= growConntrackTable(conntrackSize(options, cpus().length), log);
    await conntrackGrown;
    return isComplete;
  };
  const rulesLoop = new SyncLoop('applying rules', applyRules, context, passes.queued);
  const onChanged = () => rulesLoop.changed();
  let flushes = 0;
  const kernel = { clock, random, log, run: runCommand, flushes: () => flushes };
  const firewall = await openPodFirewall(config, {
    ...kernel,
    client,
    nodes: informers.nodes,
    nodeName,
    systemPeers: () => (synced() ? systemPeers((key) => informers.slices.get(key), informers.nodes.list()) : undefined),
  });
  // The NetworkPolicy check for userspace mode. As with nftables, the node's own traffic is always allowed.
  const isProbe = ({ client }: Flow) => probeAddresses(informers.nodes.get(nodeName)).some((ip) => ip === client);
  const allows = (flow: Flow) =>
    isLoopback(flow.client) || firewall.allows(flow) || isOwnAddress(flow.client, config) || isProbe(flow);
  const originalClients = new OriginalClients();
  const dataPlane = await openDataPlane(config, { ...kernel, routes, onChanged, allows, onRelayed: originalClients.onRelayed });
  const state = { hasSynced: synced, lagMs: () => rulesLoop.lagMs, node: () => informers.nodes.get(nodeName) };
  const healthPorts = new HealthPorts(() => !isStuck(state));
  const recorder = new EventRecorder({
    ...context,
    events: client.resource(resourceTypes.events),
    component: 'kube-proxy',
    host: nodeName,
  });
  const warn: EmitWarning = (object, reason, message) => recorder.warning(object, reason, message);
  const ownAddons = new LocalAddonProbes(informers.slices, nodeName);
  // No other rule waits for this factory, because the proxy may lack permission to list its kinds.
  const optional = new InformerFactory(client);
  const gateway = options.gatewayIpv6 ? new GatewayAddresses(optional, () => syncAll()) : undefined;
  watchServiceCidrs(optional, (cidrs) => {
    // A ServiceCIDR that covers the nodes' network by mistake must not cut them off.
    dataPlane.useServiceCidrs?.(cidrs.filter((cidr) => !hostAddresses().some((address) => isInCidr(address, cidr))));
    onChanged();
  });
  let opensBothFamilies: (() => boolean) | undefined;
  const proxier = new Proxier({
    ...informers,
    slices: ownAddons,
    dataPlane,
    healthPorts,
    nodeName,
    nodePortRanges: options.nodeportAddresses,
    loopbackNodePorts: options.iptablesLocalhostNodeports ?? true,
    hostAddresses,
    gatewayIpv6: gateway?.beside,
    opensBothFamilies() {
      opensBothFamilies ??= watchOptIn(optional, 'single-family-source-ranges', onChanged);
      return opensBothFamilies();
    },
    warn,
    log,
  });
  const clusterCidrs = [podRange?.text, config.podRange6].flatMap((range) => parseSubnet(range ?? '') ?? []);
  const routing = {
    nodeName,
    clusterCidrs,
    table: routes,
    overlay,
    guard: new TunnelGuard(kernel),
    warnings: new WarningReporter(warn, log),
  };
  const overlaps = new OverlapMonitor(
    { services: config.loopbackServices ? [] : serviceCidrs(config), pods: config.podRoutes ? clusterCidrs : [] },
    {
      ...kernel,
      recorder,
      onChanged(networks) {
        dataPlane.useHostNetworks?.(networks);
        onChanged();
      },
    },
  );
  const checkOverlaps = async () => !synced() || overlaps.sync(informers.nodes.get(nodeName)).then(() => true);
  const overlapLoop = new SyncLoop('checking for overlapping networks', checkOverlaps, context);
  const connectAsNode = async (kubeconfig: string) =>
    new ApiClient({ connection: await loadConnection({ ...options, kubeconfig }), clock, random, log, userAgent: 'kube-proxy' });
  const network = openNodeNetwork(wireguard, {
    ...kernel,
    ...routing,
    ...informers,
    serviceCidrs: serviceCidrs(config),
    connectAsNode,
  });
  const routesLoop = new SyncLoop('applying routes', async () => !synced() || network.sync(), context);
  registerMetrics(context.metrics, proxier, dataPlane);
  const { checks, pages } = proxyHealth(state);
  const health = await serve(options, {
    checks,
    pages: {
      ...pages,
      [nodeLoadBalancer.clientLookup.path]: originalClients.page,
      '/proxyMode': () => ({ code: 200, text: dataPlane.name }),
      '/degraded': () => ({
        code: 200,
        text: JSON.stringify({
          services: dataPlane.reason,
          policies: firewall.problem,
          wireguard: network.problem,
          overlap: overlaps.cause,
        }),
      }),
    },
    metrics: context.metrics,
    zPages: zPages('kube-proxy', context),
    log,
  });
  const hostLoop = new SyncLoop(
    'applying host rules',
    hostRules(config, dataPlane.name === 'userspace', kernel, gateway?.isServing),
    context,
  );
  const networkLoops = [overlapLoop, ...(config.podRoutes ? [routesLoop, hostLoop] : [])];
  const loops = [rulesLoop, firewall, ...networkLoops];
  changes.watch(informers.services, informers.slices);
  listen(informers, rulesLoop, firewall, loops);
  const syncAll = (): void => {
    for (const loop of loops) loop.changed();
  };
  const onFlush = () => {
    flushes++;
    syncAll();
  };
  const usesNftables = dataPlane.name === 'nftables' || firewall.problem === undefined;
  const stopWatching = usesNftables ? watchRuleDeletions(flushedRule, onFlush, log) : undefined;
  const hostListeners = {
    onNetwork() {
      for (const loop of networkLoops) loop.changed();
    },
    onSysctl() {
      conntrackGrown = undefined;
      if (dataPlane.name === 'nftables') void setFlowTimeouts(runCommand, log);
      syncAll();
    },
    onLegacyPoll: () => hostLoop.changed(),
  };
  const stopWatchingHost = config.podRoutes ? watchHost(hostListeners, context) : undefined;
  const cancelResync = resync(context, loops);
  const stopPolling = watchNodePortAddresses(options.nodeportAddresses, onChanged, context);
  const begin = async () => {
    if (!(await isSynced(factory, signal))) return;
    const node = informers.nodes.get(nodeName);
    if (node !== undefined) recorder.normal(node, 'Starting', `Proxying Services in ${dataPlane.name} mode`);
    syncAll();
    const probing = { ...kernel, ...informers, nodeName, clusterCidrs: config.podRoutes ? clusterCidrs : [] };
    if (options.probeResultsDir !== undefined) await runProbes(options.probeResultsDir, probing, signal);
  };
  const polling = network.run?.(() => routesLoop.changed(), signal);
  await Promise.all([
    watching,
    polling,
    optional.run(signal),
    firewall.run(signal),
    ownAddons.run(clock, onChanged, signal),
    begin(),
  ]);

  cancelResync();
  stopPolling?.();
  stopWatching?.();
  stopWatchingHost?.();
  await Promise.all([rulesLoop.close(), routesLoop.close(), hostLoop.close(), overlapLoop.close()]);
  // Routes remain, like kube-proxy's rules, so that traffic continues during a restart.
  await dataPlane.close();
  healthPorts.close();
  await health.close();
  await originalClients.close();
  await client.close();
}

function openInformers(factory: InformerFactory): Informers {
  return {
    services: factory.informer(resourceTypes.services, { labelSelector: `!${otherProxyLabel}` }),
    slices: factory.informer(resourceTypes.endpointSlices, { labelSelector: '!service.kubernetes.io/headless' }),
    nodes: factory.informer(resourceTypes.nodes),
  };
}

/** A loop that does a full sync after each change. */
type Loop = Pick<SyncLoop, 'changed'>;

/** Connects the informers to the loops. Node heartbeats do not trigger a sync. */
function listen({ services, slices, nodes }: Informers, rulesLoop: Loop, firewall: Loop, loops: readonly Loop[]): void {
  const onRules = () => rulesLoop.changed();
  services.addHandler({ added: onRules, updated: onRules, deleted: onRules });
  slices.addHandler({ added: onRules, updated: onRules, deleted: onRules });
  const onSlice = (slice: EndpointSlice) => isSystemSlice(slice) && firewall.changed();
  slices.addHandler({ added: onSlice, updated: onSlice, deleted: onSlice });
  const onNode = () => {
    for (const loop of loops) loop.changed();
  };
  const network = ({ metadata, spec, status }: Node) =>
    JSON.stringify([
      spec?.podCIDR,
      spec?.podCIDRs,
      status?.addresses,
      networkOfNode({ metadata }).podRouting,
      metadata.labels?.[zoneLabel],
      metadata.labels?.[nodeLoadBalancer.exclusionLabel],
    ]);
  nodes.addHandler({
    added: onNode,
    updated: (before, after) => {
      if (network(before) !== network(after)) onNode();
    },
    deleted: onNode,
  });
}

/** False if the signal aborts before the informers have synced. */
function isSynced(factory: InformerFactory, signal: AbortSignal): Promise<boolean> {
  return factory.synced(signal).then(
    () => true,
    () => false,
  );
}

/** Syncs periodically, because other programs may remove the rules and routes. */
function resync({ clock }: DaemonContext, loops: readonly Loop[]): () => void {
  let cancel = () => {};
  const again = () => {
    cancel = clock.after(resyncMs, () => {
      for (const loop of loops) loop.changed();
      again();
    });
  };
  again();
  return () => cancel();
}

/**
 * Whether a source address is this node's. That includes the Service CIDR: in userspace mode it is local, so
 * the node connects to a cluster IP from that same IP.
 */
function isOwnAddress(address: string, config: Config): boolean {
  return serviceCidrs(config).some((cidr) => isInCidr(address, cidr)) || hostAddresses().includes(address);
}

/** @returns undefined if the ranges name only single addresses, as on most nodes, which then need no polling */
function watchNodePortAddresses(
  ranges: readonly string[],
  onChanged: () => void,
  context: DaemonContext,
): (() => void) | undefined {
  const isSingleAddress = (range: string) => range.endsWith(range.includes(':') ? '/128' : '/32');
  if (!ranges.some((range) => range.includes('/') && !isSingleAddress(range))) return undefined;
  return watchAddresses(() => nodePortAddresses(undefined, ranges, hostAddresses()), onChanged, context);
}

function hostAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((addresses) => (addresses ?? []).map(({ address }) => address));
}

/** Reports a missing privilege or program as a configuration error, without a stack trace. */
async function withConfigErrors(serve: () => Promise<void>): Promise<void> {
  try {
    await serve();
  } catch (error) {
    throw error instanceof CommandError ? new ConfigError(error.message) : error;
  }
}
