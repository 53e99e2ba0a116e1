import { silentLogger } from '@flotilla/base';
import { ApiClient, type ConnectionConfig } from '@flotilla/client';
import { createMetrics, systemClock, systemRandom } from '@flotilla/process';
import { type KubeletConfig, readConfig } from '../config.js';
import { Kubelet } from '../kubelet.js';
import { HollowRuntime } from './hollow-runtime.js';

export interface HollowNodeOptions {
  readonly name: string;
  readonly connection: ConnectionConfig;
  /** The address of the kubelet's server, which listens on any free port. */
  readonly address: string;
  readonly tls: { readonly cert: string; readonly key: string };
  /** The root directory, shared by all hollow nodes of a process. */
  readonly folder: string;
  /** Called once the node has joined the cluster. */
  onStarted(): void;
}

/** Runs a real kubelet with its own API client on a fake runtime, until the signal aborts. */
export async function runHollowNode(options: HollowNodeOptions, signal: AbortSignal): Promise<void> {
  const { connection } = options;
  const clock = systemClock;
  const random = systemRandom;
  const log = silentLogger;
  const client = new ApiClient({ connection, clock, random, log, userAgent: 'hollow-kubelet' });
  const config = hollowConfig(options);
  const runtime = new HollowRuntime(options.onStarted);
  try {
    await new Kubelet(config, {
      client,
      runtime,
      clock,
      random,
      log,
      metrics: createMetrics(),
      signal,
      hostShutdown: new AbortController().signal,
    }).run();
  } finally {
    await client.close();
  }
}

/**
 * Builds the configuration of a kubelet that runs on a fake container runtime.
 * @param members `KubeletConfiguration` fields
 */
export function hollowConfig(
  { name, address, tls, folder }: Pick<HollowNodeOptions, 'name' | 'address' | 'tls' | 'folder'>,
  members: Readonly<Record<string, unknown>> = {},
): KubeletConfig {
  const flags = {
    kubeconfig: '-',
    hostnameOverride: name,
    nodeIp: address,
    address,
    port: 0,
    rootDir: folder,
    tlsCertFile: tls.cert,
    tlsPrivateKeyFile: tls.key,
    containerRuntimeEndpoint: 'process://',
    cgroupRoot: '/',
    podInfraContainerImage: '',
    nodeLabels: [],
    registerWithTaints: [],
    maxPods: Number(members['maxPods'] ?? 110),
    nodeStatusUpdateFrequency: 10_000,
    podNetwork: 'loopback',
    clusterDns: [],
    clusterDomain: 'cluster.local',
    resolvConf: '/etc/resolv.conf',
    evictionHard: ['memory.available<1'], // fake pods must not be evicted for the host's pressure
  };
  return readConfig(flags, { members });
}
