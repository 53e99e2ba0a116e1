import { join } from 'node:path';
import type { Node, Persisted, Pod } from '@flotilla/api';
import { type Clock, errorMessage, type Logger, sleepUnlessAborted } from '@flotilla/base';
import type { EventRecorder } from '@flotilla/controller-kit';
import type { Metrics } from '@flotilla/process';
import type { ContainerRuntime } from '@flotilla/runtimes';
import { Counter } from 'prom-client';
import type { KubeletConfig } from '../config.ts';
import { signals } from '../configuration/eviction-thresholds.ts';
import { volumeMeasuring } from '../limits.ts';
import type { ArchivedLogs } from '../logs/ended-logs.ts';
import { PodLogs } from '../logs/pod-logs.ts';
import type { Machine } from '../node/machine.ts';
import type { EventSink } from '../pod-model/event-sink.ts';
import type { PodWorkers } from '../pods/pod-workers.ts';
import type { VolumeUsage } from '../volumes/volume-usage.ts';
import { AllocatableEnforcer, withAllocatableThreshold } from './allocatable.ts';
import { claimUsage } from './claim-usage.ts';
import { ConsoleRoom } from './console-room.ts';
import { EvictedImages } from './evicted-images.ts';
import { EvictionManager } from './eviction-manager.ts';
import { MemoryGrowth } from './memory-growth.ts';
import { readSignals } from './node-signals.ts';
import { measurePodUsage, memoryByPod } from './pod-usage.ts';
import { storageSignals } from './storage-limits.ts';
import { podsOverStorageLimit } from './storage-usage.ts';

export interface EvictionDeps {
  readonly config: KubeletConfig;
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly recorder: EventRecorder;
  readonly events: EventSink;
  readonly endedLogs: ArchivedLogs;
  readonly volumeUsage: VolumeUsage;
  readMachine(dir: string): Promise<Machine>;
  workers(): PodWorkers;
  node(): Persisted<Node> | undefined;
  onChange(): void;
}

/**
 * The paths in a pod's directory that count toward its disk usage. The others are persistent volumes and subPaths, whose
 * bind mounts `du` would enter.
 */
const ephemeralPaths = ['volumes/kubernetes.io~empty-dir', 'volumes/kubernetes.io~configmap', 'containers', 'etc-hosts'];

/** Creates an eviction manager that reads the host's and the runtime's statistics. */
export function createEvictionManager({ config, runtime, clock, log, recorder, events, ...deps }: EvictionDeps): EvictionManager {
  const { rootDir, settings, thresholds } = config;
  const podDirOf = ({ metadata: { uid = '' } }: Pod) => join(rootDir, 'pods', uid);
  const volumesDirOf = (pod: Pod) => join(podDirOf(pod), 'volumes', 'kubernetes.io~empty-dir');
  const logs = new PodLogs(rootDir, settings.podLogsDir);
  const logsDirOf = (pod: Pod) => logs.dirOf(pod);
  const foldersOf = (pod: Pod) => [...ephemeralPaths.map((name) => join(podDirOf(pod), name)), logsDirOf(pod)];

  const recordNodeEvent = (reason: string, message: string) => {
    const node = deps.node();
    if (node !== undefined) recorder.warning(node, reason, message);
  };
  const allocatable = new AllocatableEnforcer({ settings, rootDir, runtime, recordNodeEvent });

  const evictions = new Counter({
    name: 'kubelet_evictions',
    help: 'Evicted pods, by the signal or storage limit that caused it',
    labelNames: ['eviction_signal'],
    registers: [deps.metrics.registry],
  });
  // A series must exist before its first eviction, or `rate()` misses that one.
  for (const signal of [...Object.keys(signals), ...storageSignals]) evictions.inc({ eviction_signal: signal }, 0);

  const guardsDisk = thresholds.some(({ signal }) => signals[signal].condition === 'DiskPressure');
  const consoleRoom = guardsDisk ? new ConsoleRoom(rootDir, log) : undefined;
  const evictedImages = new EvictedImages(rootDir, runtime);
  runtime.keepImages?.(() => evictedImages.kept(manager.conditions.has('DiskPressure')));

  const growth = new MemoryGrowth(clock);
  const usageDeps = { runtime, clock, foldersOf, growth };

  let directories: readonly (string | undefined)[] | undefined;
  const { volumeUsage } = deps;
  const manager: EvictionManager = new EvictionManager({
    thresholds: withAllocatableThreshold(thresholds),
    transitionMs: settings.evictionPressureTransitionPeriod,
    softGraceSeconds: settings.evictionMaxPodGracePeriod,
    clock,
    log,
    async readSignals() {
      // Cached: the paths never change.
      directories ??= await Promise.all([runtime.imageFolder(), runtime.layerDirectory?.()]).catch((error: unknown) => {
        log.debug({ error: errorMessage(error) }, 'failed to locate the image file system');
        return undefined;
      });
      const [imageDir, layerDir] = directories ?? [];
      const machine = await deps.readMachine(rootDir);
      const hasDiskPressure = manager.conditions.has('DiskPressure');
      void volumeUsage.refresh(machine, hasDiskPressure);
      if (!hasDiskPressure) void consoleRoom?.hold(machine.diskAvailableBytes);
      return readSignals({ machine, rootDir, imageDir, layerDir, allocatableMemory: await allocatable.check(machine) });
    },
    pods: () => deps.workers().active(),
    uses: (pods, resource, disk) => measurePodUsage(usageDeps, pods, resource, disk),
    async recordMemory() {
      const pods = deps.workers().active();
      await growth
        .record(pods, () => memoryByPod(usageDeps, pods))
        .catch((error: unknown) => log.debug({ error: errorMessage(error) }, 'failed to measure the memory of pods'));
    },
    async claims(resource, least) {
      const machine = await deps.readMachine(rootDir);
      const measured = new AbortController();
      void volumeUsage.refresh(machine, /* isUrgent */ true).then(() => measured.abort());
      await sleepUnlessAborted(clock, volumeMeasuring.waitMs, measured.signal);
      const fillers = volumeUsage.growth[resource].fillers(least);
      return volumeUsage.volumes.flatMap(
        (volume) => claimUsage(volume, volumeUsage.usersOf(volume), resource, machine, fillers) ?? [],
      );
    },
    storageExcesses: async (pods) =>
      settings.localStorageCapacityIsolation ? podsOverStorageLimit({ runtime, volumesDirOf, logsDirOf }, pods) : [],
    async reclaimDisk({ images, layers, podFiles }) {
      if (images || layers) await deps.workers().reclaim(); // A finished container also keeps its image in use.
      if (podFiles) await deps.endedLogs.trim();
      if (images) await runtime.removeUnusedImages();
    },
    async terminate(pod, termination, signal, annotations) {
      evictions.inc({ eviction_signal: signal });
      events.record(pod, 'Warning', termination.reason, termination.message, undefined, annotations);
      if (manager.conditions.has('DiskPressure'))
        await evictedImages.add(pod).catch((err: unknown) => log.warn({ err }, 'failed to keep the images of an evicted pod'));
      await deps.workers().terminate(pod, termination);
    },
    makeRoomForConsole: () => consoleRoom?.release(),
    recordNodeEvent,
    onChange: deps.onChange,
  });
  return manager;
}
