import { type EndpointSlice, gatewaySettings, type Node } from '@flotilla/api';
import type { Cancel, Clock, Ip } from '@flotilla/base';
import { nodeLoadBalancer } from '@flotilla/client';
import type { DaemonContext } from '@flotilla/process';
import { networkOfNode, watchRuleDeletions } from '@flotilla/system';
import { watchAddresses } from '../host/watch-addresses.ts';
import { watchHost } from '../host/watch-host.ts';
import { resyncMs } from '../limits.ts';
import { zoneLabel } from '../plan/endpoints.ts';
import { nodePortAddresses } from '../plan/node-port-addresses.ts';
import { isSystemSlice } from '../policies/system-peers.ts';
import { runProbes } from '../probes/run-probes.ts';
import { findDivertingRule } from '../routes/routing-rules.ts';
import { hostAddresses } from './node.ts';
import type { ProxyParts } from './parts.ts';

/** Matches changed rules that indicate a flush or reload of one of the proxy's tables or iptables chains. */
const flushedRule = / flotilla-[a-z]+ canary | filter (?:FLOTILLA-)?(?:INPUT|FORWARD) /;

/** Requests a sync whenever the API, the kernel's rules or the host's network change. */
export function watchChanges(parts: ProxyParts): Cancel {
  const { node, firewall, services, network } = parts;
  const { options, config, context, informers, requests } = node;
  const syncAll = () => void requests.emit('all');
  requests.on('all', () => {
    for (const loop of [services.loop, firewall, ...network.loops]) loop.changed();
  });
  requests.on('nodes', () => {
    for (const loop of [services.loop, firewall, network.routesLoop]) loop?.changed();
  });
  services.changes.watch(informers.services, informers.slices);
  watchApi(parts, ({ metadata }) => void requests.emit(metadata.name === config.nodeName ? 'all' : 'nodes'));

  const usesNftables = services.dataPlane.name === 'nftables' || firewall.problem === undefined;
  const hostListeners = {
    onNetwork() {
      for (const loop of network.loops) loop.changed();
    },
    onSysctl: syncAll,
    onConntrackSysctl() {
      services.restoreConntrackSettings();
      services.loop.changed();
    },
    onLegacyPoll: () => network.hostLoop.changed(),
  };
  const isFlush = (line: string) => flushedRule.test(line) && !node.kernel.ownWrites.covers(line);
  const watches = [
    usesNftables ? watchRuleDeletions(isFlush, () => requests.emit('flushed'), context.log) : undefined,
    config.podRoutes ? watchHost(hostListeners, context) : undefined,
    resync(context.clock, syncAll),
    watchNodePortAddresses(options.nodeportAddresses, () => services.loop.changed(), context),
  ];
  return () => {
    for (const stop of watches) stop?.();
  };
}

/** Requests the first sync once the informers have synced, and then probes the pod network until the proxy stops. */
export async function startSyncing({ node, services, avoidance }: ProxyParts): Promise<void> {
  const { options, config, context, informers, kernel } = node;
  const { signal } = context;
  try {
    await node.factory.synced(signal);
  } catch {
    return; // It rejects only on abort.
  }
  const own = node.own();
  if (own !== undefined) node.recorder.normal(own, 'Starting', `Proxying Services in ${services.dataPlane.name} mode`);
  node.requests.emit('all');
  const probing = { ...kernel, ...informers, nodeName: config.nodeName, clusterCidrs: config.podRoutes ? node.clusterCidrs : [] };
  const divertingRule = (address: Ip) => findDivertingRule(address, kernel.run);
  if (options.probeResultsDir !== undefined)
    await runProbes(options.probeResultsDir, { ...probing, avoidance, divertingRule }, signal);
}

/** Node heartbeats do not trigger a sync. */
function watchApi({ node, firewall, services: { loop } }: ProxyParts, onNode: (node: Node) => void): void {
  const { services, slices, nodes } = node.informers;
  const onRules = () => loop.changed();
  services.addHandler({ added: onRules, updated: onRules, deleted: onRules });
  slices.addHandler({ added: onRules, updated: onRules, deleted: onRules });
  const onSlice = (slice: EndpointSlice) => isSystemSlice(slice) && firewall.changed();
  slices.addHandler({ added: onSlice, updated: onSlice, deleted: onSlice });
  const network = ({ metadata, spec, status }: Node) =>
    JSON.stringify([
      spec?.podCIDR,
      spec?.podCIDRs,
      status?.addresses,
      networkOfNode({ metadata }).podRouting,
      metadata.labels?.[zoneLabel],
      metadata.labels?.[gatewaySettings.ipv6Label],
      metadata.labels?.[nodeLoadBalancer.exclusionLabel],
    ]);
  nodes.addHandler({
    added: onNode,
    updated: (before, after) => {
      if (network(before) !== network(after)) onNode(after);
    },
    deleted: onNode,
  });
}

/** Syncs periodically, because other programs may remove the rules and routes. */
function resync(clock: Clock, sync: () => void): Cancel {
  let cancel = () => {};
  const again = () => {
    cancel = clock.after(resyncMs, () => {
      sync();
      again();
    });
  };
  again();
  return () => cancel();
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
