import { join } from 'node:path';
import { hasFileArchive, type Pod, resourceTypes, type Service } from '@flotilla/api';
import type { Clock, Logger } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { PullRecords } from '@flotilla/images';
import type { ContainerRuntime } from '@flotilla/runtimes';
import type { ApiWait } from '../api-wait.ts';
import type { KubeletConfig } from '../config.ts';
import type { NodeCredentials } from '../credentials/node-credentials.ts';
import type { DeviceManager } from '../devices/device-manager.ts';
import { ImagePuller } from '../images/image-puller.ts';
import type { LoadedImages } from '../images/loaded-images.ts';
import { pullCredentials } from '../images/pull-credentials.ts';
import { PullVerifier } from '../images/pull-verifier.ts';
import { crashLoopBackoff } from '../limits.ts';
import type { CountPodStart } from '../metrics/pod-starts.ts';
import type { NodeHost } from '../node-host.ts';
import type { EventSink } from '../pod-model/event-sink.ts';
import { podUid } from '../pod-model/pod-state.ts';
import type { CgroupSettings } from '../pod-model/resources.ts';
import { RestartBackoff } from '../pod-model/restart-backoff.ts';
import type { ClaimedVolumes } from '../volumes/claims.ts';
import { FileClaims, type FileClaimsOptions } from '../volumes/compose/file-claims.ts';
import { MountedFiles } from '../volumes/compose/mounted-files.ts';
import type { Csi } from '../volumes/csi/open-csi.ts';
import { HostPaths } from '../volumes/host-paths.ts';
import type { VolumeOperations } from '../volumes/operation-metrics.ts';
import { TokenCache } from '../volumes/service-account-token.ts';
import { ApiConfigSource } from './api-config-source.ts';
import { ContainerStarter } from './container-starter.ts';
import { kubeletMounts } from './kubelet-mounts.ts';
import { PodStarter } from './pod-starter.ts';
import { type PolicyGateDeps, unenforcedPolicyProblem } from './policy-gate.ts';
import { serviceEnv } from './service-environment.ts';
import type { StartInputs } from './start-inputs.ts';

export interface PodStarterParts {
  readonly config: KubeletConfig;
  readonly cgroups: CgroupSettings;
  readonly host: NodeHost;
  readonly client: ApiClient;
  readonly apiWait: ApiWait;
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly log: Logger;
  readonly events: EventSink;
  readonly credentials: NodeCredentials | undefined;
  readonly loadedImages: LoadedImages | undefined;
  readonly claims: ClaimedVolumes;
  readonly csi: Csi['volumes'];
  readonly devices: DeviceManager;
  readonly volumeOperations: VolumeOperations;
  readonly inputs: StartInputs;
  readonly countStart: CountPodStart;
  /** Aborts when the kubelet stops. */
  readonly signal: AbortSignal;
  untilStartable(pod: Pod): Promise<void>;
  readonly terminate: FileClaimsOptions['terminate'];
  networkProblem(): string | undefined;
  readonly policyEnforcementProblem: PolicyGateDeps['enforcementProblem'] | undefined;
  services(): readonly Service[];
  nodeAllocatable(): Readonly<Record<string, string>>;
}

/** Creates the pod starter with its volume manager and restart backoff. */
export function createPodStarter({
  config,
  cgroups,
  host,
  client,
  apiWait,
  runtime,
  clock,
  log,
  events,
  credentials,
  loadedImages,
  claims,
  csi,
  devices,
  volumeOperations,
  inputs,
  countStart,
  signal,
  untilStartable,
  terminate,
  networkProblem,
  policyEnforcementProblem,
  services,
  nodeAllocatable,
}: PodStarterParts) {
  const { rootDir, nodeIp: hostIp, nodeName, dns, resolvConf, settings } = config;
  const source = new ApiConfigSource(client, apiWait, signal);
  const tokens = new TokenCache(client, clock, apiWait);
  const logs = host.openPodLogs(rootDir, settings.podLogsDir);
  const mountedFiles = new MountedFiles({
    rootDir,
    config: source,
    parts: loadedImages && {
      fetch: (name) => loadedImages.fetchBlobs(name),
      read: (digest) => loadedImages.blobs.read(digest),
      requireRoom: (needed) => loadedImages.requireRoom(needed, rootDir),
    },
    claims: new FileClaims({
      nodeName,
      claims: client.resource(resourceTypes.persistentVolumeClaims),
      events,
      isTiedToNode: (pod) => claims.locals().some((volume) => volume.podUid === podUid(pod) && !hasFileArchive(pod, volume.name)),
      terminate,
    }),
    clock,
    log,
    signal,
  });
  if (runtime.ownRoot) void mountedFiles.run();
  const volumes = host.openVolumes({
    podsDir: join(rootDir, 'pods'),
    logs,
    events,
    clock,
    claims,
    mountedFiles,
    context: { hostIp, config: source, token: (pod, audience, seconds) => tokens.get(pod, audience, seconds) },
    watched: source.watched,
    operations: volumeOperations,
    csi: {
      setUp: (volume, podDir, context) =>
        inputs.whileResumed(context.pod, `csi/${volume.name}`, () => csi.setUp(volume, podDir, context)),
      tearDown: (podDir) => csi.tearDown(podDir),
    },
    canMount: runtime.ownRoot,
    hostPaths: new HostPaths(rootDir, config.hostPaths),
    nodeAllocatable,
    forgetTokens: (pod) => tokens.forget(pod),
  });

  const records = new PullRecords(config.imageDir);
  const images = new ImagePuller({
    runtime,
    clock,
    events,
    verifier: runtime.ownRoot ? new PullVerifier({ settings, records, runtime, nodeName, clock, log }) : undefined,
    loaded: loadedImages,
    recall: inputs.duringOutage,
    pullsMax: settings.serializeImagePulls ? 1 : settings.maxParallelImagePulls,
    async logins(pod, image) {
      const ofPod = await pullCredentials(pod, image, source.secretObject, events);
      const { serviceAccountName: name = '' } = pod.spec;
      const account = {
        read: () => client.resource(resourceTypes.serviceAccounts).get(name, { namespace: pod.metadata.namespace }),
        token: (audience: string) => tokens.get(pod, audience),
      };
      const ofNode = (await credentials?.(image, name === '' ? undefined : account)) ?? [];
      // Try an anonymous pull last, so that expired node credentials do not block a public image.
      const shared: typeof ofNode = ofNode.length === 0 ? [] : [...ofNode, {}];
      return [
        ...ofPod,
        ...shared.map(({ accountUid, ...one }) => ({ credentials: one, secretUids: accountUid ? [accountUid] : [] })),
      ];
    },
  });

  const containers = new ContainerStarter({
    runtime,
    images,
    devices,
    events,
    config: source,
    recall: inputs.duringOutage,
    hostIp,
    hostIps: config.nodeIps,
    nodeAllocatable,
    cgroups,
    seccompDefault: settings.seccompDefault,
    allowsWeakIsolation: config.allowsWeakIsolation,
    untilStartable,
    serviceEnv: (pod) => serviceEnv(services(), pod),
    mounts: async (pod, container, place) => [
      ...(await volumes.mounts(pod, container, place.volumes, place.env, place.features)),
      ...(runtime.ownRoot ? await kubeletMounts(volumes.podDir(pod), pod, container, place, dns.domain) : []),
    ],
    volumeGroups: (pod) => volumes.groupsOf(pod),
    logPath: (pod, container, attempt) => logs.fileOf(pod, container, attempt),
  });

  const policyGate: PolicyGateDeps = {
    enforcementProblem: async () => (config.allowsWeakIsolation ? undefined : policyEnforcementProblem?.()),
    async policiesIn(namespace) {
      const list = client.resource(resourceTypes.networkPolicies).list({ namespace, signal });
      const { items } = await apiWait.orElse(list, () => {
        throw new Error('the API does not respond');
      });
      return items;
    },
    recall: inputs.duringOutage,
  };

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
    countStart,
    resourceClaims: devices.claims,
    networkProblem,
    policyProblem: (pod) => unenforcedPolicyProblem(pod, policyGate),
    cgroups,
    node: { nodeName, hostIp, dns, resolvConf },
    runtimeHandler: async (pod) => {
      const { runtimeClassName: name = '' } = pod.spec;
      const read = async () => (await client.resource(resourceTypes.runtimeClasses).get(name)).handler;
      return name === '' ? '' : inputs.duringOutage(pod, 'runtime-handler', read);
    },
  });

  const configWatches = settings.configMapAndSecretChangeDetectionStrategy === 'Get' ? undefined : source;
  return { volumes, backoff, starter, configWatches };
}
