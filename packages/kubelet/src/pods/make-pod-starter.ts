import { join } from 'node:path';
import { resourceTypes, type Service } from '@flotilla/api';
import type { Clock, Logger } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import type { ContainerRuntime } from '@flotilla/runtimes';
import type { KubeletConfig } from '../config.js';
import type { NodeCredentials } from '../credentials/node-credentials.js';
import { crashLoopBackoff } from '../limits.js';
import { PodLogs } from '../logs/pod-logs.js';
import type { EventSink } from '../pod-model/event-sink.js';
import type { ClaimedVolumes } from '../volumes/claims.js';
import type { Csi } from '../volumes/csi/open-csi.js';
import { TokenCache } from '../volumes/service-account-token.js';
import { VolumeManager } from '../volumes/volume-manager.js';
import { apiConfigSource } from './api-config-source.js';
import { ContainerStarter } from './container-starter.js';
import { kubeletMounts } from './kubelet-mounts.js';
import { PodStarter } from './pod-starter.js';
import { pullCredentials } from './pull-credentials.js';
import { RestartBackoff } from './restart-backoff.js';
import { serviceEnv } from './service-environment.js';

export interface PodStarterParts {
  readonly config: KubeletConfig;
  readonly client: ApiClient;
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly log: Logger;
  readonly events: EventSink;
  readonly credentials: NodeCredentials | undefined;
  readonly claims: ClaimedVolumes;
  readonly csi: Csi['volumes'];
  services(): readonly Service[];
  nodeAllocatable(): Readonly<Record<string, string>>;
}

/** Creates the pod starter with its volume manager and restart backoff. */
export function makePodStarter({
  config,
  client,
  runtime,
  clock,
  log,
  events,
  credentials,
  claims,
  csi,
  services,
  nodeAllocatable,
}: PodStarterParts) {
  const { rootDir, nodeIp: hostIp, nodeName, dns, resolvConf, settings } = config;
  const source = apiConfigSource(client.resource(resourceTypes.configMaps), client.resource(resourceTypes.secrets));
  const tokens = new TokenCache(client, clock);
  const logs = new PodLogs(rootDir, settings.podLogsDir);
  const volumes = new VolumeManager({
    podsDir: join(rootDir, 'pods'),
    logs,
    events,
    clock,
    claims,
    context: { hostIp, config: source, token: (pod, audience, seconds) => tokens.get(pod, audience, seconds) },
    csi,
    canMount: runtime.ownRoot,
    hostFolder: join(rootDir, 'host'),
    rootDir,
    nodeAllocatable,
    forgetTokens: (pod) => tokens.forget(pod),
  });
  const containers = new ContainerStarter({
    runtime,
    clock,
    events,
    config: source,
    hostIp,
    nodeAllocatable,
    cgroups: settings,
    seccompDefault: settings.seccompDefault,
    serviceEnv: (pod) => serviceEnv(services(), pod),
    mounts: async (pod, container, place) => [
      ...(await volumes.mounts(pod, container, place.volumes, place.env, place.features)),
      ...(runtime.ownRoot ? await kubeletMounts(volumes.podDir(pod), pod, container, place, dns.domain) : []),
    ],
    credentials: async (pod, image) => {
      const ofPod = await pullCredentials(pod, image, source, events);
      const ofNode = (await credentials?.(image)) ?? [];
      return ofNode.length === 0 ? ofPod : [...ofPod, ...ofNode, {}]; // an expired login must not block a public image
    },
    logPath: (pod, container, attempt) => logs.fileOf(pod, container, attempt),
  });
  const backoff = new RestartBackoff(clock, {
    ...crashLoopBackoff,
    maxMs: settings.crashLoopBackOff.maxContainerRestartPeriod,
  });
  const starter = new PodStarter({
    runtime,
    clock,
    log,
    events,
    volumes,
    containers,
    backoff,
    logs,
    cgroups: settings,
    node: { nodeName, hostIp, dns, resolvConf },
    runtimeHandler: async ({ spec: { runtimeClassName: name = '' } }) =>
      name === '' ? '' : (await client.resource(resourceTypes.runtimeClasses).get(name)).handler,
  });
  return { volumes, backoff, starter };
}
