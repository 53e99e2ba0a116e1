import type { ContainerStats } from '@flotilla/runtimes';

export interface NodeUsage {
  /** CPU time, which never decreases while the kubelet runs. */
  readonly cpuMs: number;
  readonly memoryBytes: number;
}

/**
 * The usage of a node that shares its machine with others: that of its containers and its kubelet.
 * Such a node may have no cgroup of its own to read it from.
 */
export class SharedHostUsage {
  /** The latest CPU time of each container. */
  readonly #cpuNanos = new Map<string, number>();
  #removedCpuNanos = 0;

  /**
   * @param stats of the running containers, by ID
   * @param existing the IDs of all containers, because one reading may lack the statistics of a running one
   */
  update(stats: ReadonlyMap<string, ContainerStats>, existing: ReadonlySet<string>, kubelet: NodeUsage): NodeUsage {
    for (const [id, { cpuNanos }] of stats) this.#cpuNanos.set(id, Math.max(cpuNanos, this.#cpuNanos.get(id) ?? 0));
    for (const [id, cpuNanos] of this.#cpuNanos) {
      if (existing.has(id) || stats.has(id)) continue;
      this.#removedCpuNanos += cpuNanos;
      this.#cpuNanos.delete(id);
    }
    const cpuNanos = [...this.#cpuNanos.values()].reduce((sum, nanos) => sum + nanos, this.#removedCpuNanos);
    const memoryBytes = [...stats.values()].reduce((sum, one) => sum + one.memoryBytes, kubelet.memoryBytes);
    return { cpuMs: kubelet.cpuMs + cpuNanos / 1e6, memoryBytes };
  }
}
