import type { Pod } from '@flotilla/api';
import { type Clock, sleep } from '@flotilla/base';
import type { ContainerRuntime, ContainerStats, DiskUsage } from '@flotilla/runtimes';
import type { StarvedResource } from '../configuration/eviction-thresholds.ts';
import { layerStatsWait } from '../limits.ts';
import { directoryUsage, ignoreHang, noDiskUsage, writableLayerUsage } from '../volumes/disk-usage.ts';
import type { MemoryGrowth } from './memory-growth.ts';
import { type DiskContents, wholeDisk } from './node-signals.ts';
import type { PodUsage } from './rank.ts';

export interface PodUsageDeps {
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly growth?: MemoryGrowth;
  /** The pod's paths on the node's disk outside its writable layers: volumes and logs. */
  foldersOf(pod: Pod): readonly string[];
}

/**
 * Resource usage by pod UID. Measuring disk usage is slow, so it is done only for disk resources.
 * A pod is missing if it has running containers, but statistics for none of them.
 * @param disk the contents of the file system under pressure
 */
export async function measurePodUsage(
  { runtime, clock, growth, foldersOf }: PodUsageDeps,
  pods: readonly Pod[],
  resource: StarvedResource,
  disk: DiskContents = wholeDisk,
): Promise<ReadonlyMap<string, PodUsage>> {
  const ofDisk = resource === 'ephemeral-storage' || resource === 'inodes';
  const countsLayers = ofDisk && disk.layers;
  const stats = await (countsLayers ? freshStats(runtime, clock) : runtime.containerStats());
  const containers = await runtime.listContainers();
  // The containers' working sets include page cache, and lack the tmpfs files of containers that have exited.
  const podMemory = resource === 'memory' ? await runtime.memoryBytesByPod?.() : undefined;

  const uses = new Map<string, PodUsage>();
  for (const pod of pods) {
    const uid = pod.metadata.uid ?? '';
    const own: { name: string; use: ResourceUse }[] = [];
    for (const { id, podUid, name } of containers) {
      const one = podUid === uid ? stats.get(id) : undefined;
      if (one !== undefined) own.push({ name, use: useOf(one, countsLayers ? await writableLayerUsage(one) : noDiskUsage) });
    }
    if (own.length === 0 && containers.some(({ podUid, state }) => podUid === uid && state === 'CONTAINER_RUNNING')) continue;
    const shared =
      ofDisk && disk.podFiles
        ? await Promise.all(foldersOf(pod).map(async (dir) => (await directoryUsage(dir).catch(ignoreHang)) ?? noDiskUsage))
        : [];
    const total = [...own.map(({ use }) => use), ...shared.map(onDisk)].reduce(add, onDisk(noDiskUsage));
    const memory = podMemory?.get(uid) ?? total.memory;
    const grownBytes = resource === 'memory' ? growth?.grownBytes(pod, memory) : undefined;
    uses.set(uid, { containers: own, total: { ...total, memory }, ...(grownBytes && { grownBytes }) });
  }
  return uses;
}

/** The memory in `measurePodUsage`, by pod UID. Where pods have cgroups, it is cheaper to read. */
export async function memoryByPod(deps: PodUsageDeps, pods: readonly Pod[]): Promise<ReadonlyMap<string, number>> {
  const ofCgroups = await deps.runtime.memoryBytesByPod?.();
  if (ofCgroups !== undefined && ofCgroups.size > 0) return ofCgroups;
  return new Map((await measurePodUsage(deps, pods, 'memory')).entries().map(([uid, { total }]) => [uid, total.memory]));
}

/**
 * Waits a bounded time for the runtime to measure the writable layers again. Older sizes may predate the
 * write that filled the disk, so the wrong pod would be evicted.
 */
async function freshStats(runtime: ContainerRuntime, clock: Clock): Promise<ReadonlyMap<string, ContainerStats>> {
  const sinceMs = clock.wallMs();
  const untilMs = clock.monotonicMs() + layerStatsWait.maxMs;
  for (;;) {
    const stats = await runtime.containerStats();
    const isFresh = [...stats.values()].every(({ measuredAtMs = sinceMs }) => measuredAtMs >= sinceMs);
    if (isFresh || clock.monotonicMs() >= untilMs) return stats;
    await sleep(clock, layerStatsWait.pollMs);
  }
}

type ResourceUse = Readonly<Record<StarvedResource, number>>;

function useOf({ memoryBytes, processes }: ContainerStats, disk: DiskUsage): ResourceUse {
  return { ...onDisk(disk), memory: memoryBytes, pids: processes };
}

function onDisk({ bytes, files }: DiskUsage): ResourceUse {
  return { 'ephemeral-storage': bytes, inodes: files, memory: 0, pids: 0 };
}

function add(a: ResourceUse, b: ResourceUse): ResourceUse {
  return {
    'ephemeral-storage': a['ephemeral-storage'] + b['ephemeral-storage'],
    inodes: a.inodes + b.inodes,
    memory: a.memory + b.memory,
    pids: a.pids + b.pids,
  };
}
