import { EventEmitter } from 'node:events';
import { networkInterfaces } from 'node:os';
import { type EndpointSlice, type Node, type Persisted, resourceTypes, type Service } from '@flotilla/api';
import { parseSubnet, type Random, type Subnet } from '@flotilla/base';
import { ApiClient, type Informer, InformerFactory } from '@flotilla/client';
import { EventRecorder } from '@flotilla/controller-kit';
import { connectWithCheckpoints, loadConnection } from '@flotilla/controller-kit/daemon';
import type { DaemonContext } from '@flotilla/process';
import { runCommand } from '../command.ts';
import { type Config, type Options, readConfig } from '../config.ts';
import type { KernelTableDeps } from '../kernel-table/kernel-table.ts';
import { OwnWrites } from '../kernel-table/own-writes.ts';
import { otherProxyLabel } from '../plan/plan-service.ts';
import { openPodFirewall, type PodGuard } from '../policies/open-pod-firewall.ts';
import { systemPeers } from '../policies/system-peers.ts';
import { RouteTable } from '../routes/route-table.ts';
import { discoverServiceRange } from '../service-range.ts';
import type { EmitWarning } from '../warnings.ts';

interface Informers {
  readonly services: Informer<Service>;
  readonly slices: Informer<EndpointSlice>;
  readonly nodes: Informer<Node>;
}

interface SyncRequests {
  /** Sync the Service rules. */
  rules: [];
  /** Sync what depends on the other Nodes. */
  nodes: [];
  /** Sync everything. */
  all: [];
  /** Something else may have flushed or replaced the proxy's rules, so check them all. */
  flushed: [];
}

/** What all parts of the proxy share. */
export interface ProxyNode {
  readonly options: Options;
  readonly config: Config;
  readonly context: DaemonContext;
  readonly clusterCidrs: readonly Subnet[];
  readonly client: ApiClient;
  /** Runs `informers`. */
  readonly factory: InformerFactory;
  /** No rule waits for this factory, because the proxy may lack permission to list its kinds. */
  readonly optional: InformerFactory;
  readonly informers: Informers;
  readonly recorder: EventRecorder;
  readonly warn: EmitWarning;
  readonly kernel: KernelTableDeps & { readonly random: Random; readonly ownWrites: OwnWrites };
  readonly routes: RouteTable;
  readonly requests: EventEmitter<SyncRequests>;
  hasSynced(): boolean;
  /** This node's Node object. */
  own(): Persisted<Node> | undefined;
  /** Annotates it with the node's credentials. The proxy's own identity may write no Node, because cluster DNS shares it. */
  annotate(kubeconfig: string, annotations: Readonly<Record<string, string>>): Promise<void>;
}

export async function connectNode(options: Options, context: DaemonContext, discoversServiceRange: boolean): Promise<ProxyNode> {
  const { clock, random, log, signal } = context;
  const client = await connectWithCheckpoints('kube-proxy', options, context);
  const discovered = discoversServiceRange ? await discoverServiceRange(client, signal) : undefined;
  const config = readConfig({ ...options, serviceClusterIpRange: discovered ?? options.serviceClusterIpRange });

  const factory = new InformerFactory(client);
  const informers: Informers = {
    services: factory.informer(resourceTypes.services, { labelSelector: `!${otherProxyLabel}` }),
    slices: factory.informer(resourceTypes.endpointSlices, { labelSelector: '!service.kubernetes.io/headless' }),
    nodes: factory.informer(resourceTypes.nodes),
  };
  const events = client.resource(resourceTypes.events);
  const recorder = new EventRecorder({ ...context, events, component: 'kube-proxy', host: config.nodeName });

  const requests = new EventEmitter<SyncRequests>();
  const ownWrites = new OwnWrites();
  let flushes = 0;
  requests.on('flushed', () => {
    flushes++;
    ownWrites.forget();
    requests.emit('all');
  });

  return {
    options,
    config,
    context,
    clusterCidrs: [config.podRange?.text, config.podRange6].flatMap((range) => parseSubnet(range ?? '') ?? []),
    client,
    factory,
    optional: new InformerFactory(client),
    informers,
    recorder,
    warn: (object, reason, message) => recorder.warning(object, reason, message),
    kernel: { clock, random, log, run: runCommand, flushes: () => flushes, ownWrites },
    routes: new RouteTable(runCommand, log),
    requests,
    hasSynced: () => Object.values(informers).every((informer) => informer.hasSynced),
    own: () => informers.nodes.get(config.nodeName),
    async annotate(kubeconfig, annotations) {
      const connection = await loadConnection({ ...options, kubeconfig });
      const asNode = new ApiClient({ connection, clock, random, log, userAgent: 'kube-proxy' });
      try {
        await asNode.resource(resourceTypes.nodes).patch(config.nodeName, { metadata: { annotations } }, { signal });
      } finally {
        await asNode.close();
      }
    },
  };
}

export function openFirewall({ config, kernel, client, informers, hasSynced }: ProxyNode): Promise<PodGuard> {
  const { nodes, slices } = informers;
  return openPodFirewall(config, {
    ...kernel,
    client,
    nodes,
    nodeName: config.nodeName,
    systemPeers: () => (hasSynced() ? systemPeers((key) => slices.get(key), nodes.list()) : undefined),
  });
}

export function hostAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((addresses) => (addresses ?? []).map(({ address }) => address));
}
