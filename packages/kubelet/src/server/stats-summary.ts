import type { ContainerStats, ContainerStatus } from '@flotilla/runtimes';
import { readUsage, type StatsDeps } from './read-usage.js';

/** The Summary API (`stats/v1alpha1`): CPU and memory usage of the node, pods and containers. */
export async function statsSummary(deps: StatsDeps): Promise<object> {
  const { nodeName, pods } = deps;
  const volumes = await deps.volumeStats();
  const { stats, containers, machine, cpuMs, atMs } = await readUsage(deps);
  const time = new Date(atMs).toISOString();
  return {
    node: {
      nodeName,
      startTime: time,
      cpu: { time, usageCoreNanoSeconds: cpuMs * 1e6 },
      memory: memory(time, machine.memoryBytes - machine.memoryAvailableBytes, machine.memoryAvailableBytes),
      fs: {
        time,
        availableBytes: machine.diskAvailableBytes,
        capacityBytes: machine.diskBytes,
        usedBytes: machine.diskBytes - machine.diskAvailableBytes,
      },
    },
    pods: pods().map(({ metadata: { name, namespace, uid } }) => {
      const own = containers.filter((status) => status.podUid === uid && stats.has(status.id));
      const all = own.map((status) => containerSummary(time, status, stats.get(status.id)));
      const sum = (of: (one: ContainerStats) => number) => own.reduce((total, { id }) => total + of(stats.get(id) ?? nothing), 0);
      return {
        podRef: { name, namespace, uid },
        containers: all,
        volume: volumes.get(uid ?? '') ?? [],
        cpu: { time, usageCoreNanoSeconds: sum((one) => one.cpuNanos) },
        memory: memory(
          time,
          sum((one) => one.memoryBytes),
        ),
        process_stats: { process_count: sum((one) => one.processes) },
      };
    }),
  };
}

const nothing: ContainerStats = { cpuNanos: 0, memoryBytes: 0, processes: 0, pid: undefined, written: undefined };

function containerSummary(time: string, status: ContainerStatus, stats: ContainerStats = nothing) {
  return {
    name: status.name,
    startTime: new Date(status.startedAtMs ?? status.createdAtMs).toISOString(),
    cpu: { time, usageCoreNanoSeconds: stats.cpuNanos },
    memory: memory(time, stats.memoryBytes),
  };
}

function memory(time: string, usageBytes: number, availableBytes?: number) {
  return {
    time,
    usageBytes,
    workingSetBytes: usageBytes,
    rssBytes: usageBytes,
    ...(availableBytes !== undefined && { availableBytes }),
  };
}
