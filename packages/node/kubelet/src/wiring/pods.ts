import { resourceTypes } from '@flotilla/api';
import type { BackupHolds } from '../backup/backup-holds.ts';
import type { DeviceManager } from '../devices/device-manager.ts';
import type { EvictionManager } from '../eviction/eviction-manager.ts';
import { SubstituteRoom } from '../eviction/substitute-room.ts';
import type { LoadedImages } from '../images/loaded-images.ts';
import { statusRetry } from '../limits.ts';
import type { ArchivedLogs } from '../logs/ended-logs.ts';
import { podStartCounter } from '../metrics/pod-starts.ts';
import { podTimes } from '../metrics/pod-times.ts';
import { terminationCounter } from '../metrics/terminations.ts';
import type { NodeAgent } from '../node/node-agent.ts';
import type { RuntimeMonitor } from '../node/runtime-monitor.ts';
import type { CgroupSettings } from '../pod-model/resources.ts';
import type { podEvents } from '../pods/api-events.ts';
import { deletePod } from '../pods/delete-pod.ts';
import { createPodStarter } from '../pods/make-pod-starter.ts';
import { PodWorkers } from '../pods/pod-workers.ts';
import { sysctlRejection } from '../pods/sysctls.ts';
import { TrafficDrain } from '../pods/traffic-drain.ts';
import type { ProbeManager } from '../probes/probe-manager.ts';
import type { NodeShutdown } from '../shutdown/node-shutdown.ts';
import type { ServiceWithdrawal } from '../shutdown/service-withdrawal.ts';
import { shutdownRejection } from '../shutdown/shutdown.ts';
import { StatusWriter } from '../status/status-writer.ts';
import type { PodTraces } from '../tracing/pod-traces.ts';
import { VolumeOperations } from '../volumes/operation-metrics.ts';
import type { KubeletContext } from './kubelet-context.ts';
import type { Storage } from './storage.ts';

interface WorkerParts {
  readonly agent: NodeAgent;
  readonly backupHolds: BackupHolds;
  readonly devices: DeviceManager;
  readonly endedLogs: ArchivedLogs;
  readonly events: ReturnType<typeof podEvents>;
  readonly eviction: EvictionManager;
  readonly loadedImages: LoadedImages | undefined;
  readonly monitor: RuntimeMonitor;
  readonly probes: ProbeManager;
  readonly shutdown: NodeShutdown;
  readonly withdrawal: ServiceWithdrawal;
  readonly statuses: StatusWriter;
  readonly storage: Storage;
  readonly traces: PodTraces | undefined;
}

export function createStatusWriter(context: KubeletContext, traces: PodTraces | undefined): StatusWriter {
  const { client, clock, random, log, metrics } = context;
  const countTerminations = terminationCounter(metrics);
  return new StatusWriter({
    pods: client.resource(resourceTypes.pods),
    clock,
    random,
    log,
    limits: statusRetry,
    apiUid: (pod) => context.sources().staticPods.apiUid(pod),
    onSet: (pod, before, wanted) => {
      countTerminations(before, wanted);
      traces?.statusChanged(pod, before, wanted);
    },
  });
}

/** Creates what admits, starts and stops pods. */
export function createWorkers(context: KubeletContext, parts: WorkerParts): PodWorkers {
  const { config, host, runtime, client, clock, random, log, metrics, signal } = context;
  const { devices, events, probes, statuses, storage } = parts;
  const { nodeIp: hostIp, settings } = config;
  const services = () => context.sources().services.list();
  const room = new SubstituteRoom({ eviction: parts.eviction, pods: () => context.workers().list() });
  const cgroups: CgroupSettings = { ...settings, substituteLimitOf: (pod) => room.limitOf(pod) };
  const { volumes, backoff, starter, configWatches } = createPodStarter({
    config,
    cgroups,
    client,
    apiWait: storage.apiWait,
    runtime,
    clock,
    log,
    events,
    host,
    credentials: context.credentials,
    loadedImages: parts.loadedImages,
    claims: storage.claims,
    csi: storage.csi.volumes,
    devices,
    volumeOperations: new VolumeOperations(metrics),
    inputs: storage.inputs,
    countStart: podStartCounter(metrics),
    signal,
    networkProblem: () => parts.monitor.networkProblem,
    policyEnforcementProblem: context.policyEnforcementProblem,
    untilStartable: (pod) => parts.backupHolds.untilStartable(pod),
    terminate: (pod, termination) =>
      void context
        .workers()
        .terminate(pod, { ...termination, graceSeconds: Number(pod.spec.terminationGracePeriodSeconds ?? 30) }),
    services,
    nodeAllocatable: () => parts.agent.allocatable,
  });

  return new PodWorkers({
    runtime,
    clock,
    random,
    log,
    events,
    probes,
    statuses,
    volumes,
    endedLogs: parts.endedLogs,
    withTerminationMessages: host.withTerminationMessages,
    devices,
    starter,
    isWithdrawn: (pod) => parts.withdrawal.includes(pod),
    traffic: context.hasTraffic === false ? undefined : new TrafficDrain({ client, clock, events, log, signal, services }),
    configWatches,
    backoff,
    hostIp,
    hostIps: config.nodeIps,
    resourceClaims: devices.claims,
    cgroups,
    admitSubstitute: (pod) => room.admit(pod),
    setOomScore: host.setOomScore,
    times: podTimes(metrics),
    traces: parts.traces,
    resyncMs: settings.syncFrequency,
    node: context.node,
    fetchNode: () => client.resource(resourceTypes.nodes).get(config.nodeName),
    ruleRefusal: (pod) =>
      (parts.shutdown.hasBegun ? shutdownRejection : undefined) ??
      parts.eviction.admit(pod) ??
      sysctlRejection(pod, settings.allowedUnsafeSysctls),
    expects: (uid) => context.sources().staticPods.has(uid),
    finished: (uid) => context.sources().staticPods.finished(uid),
    shutdown: signal,
    deletePod: (pod) => deletePod(client, pod),
  });
}
