import type { ScriptedRuntime } from '@flotilla/kubelet/scripted-runtime';

export const gibibyte = 2 ** 30;
/** The memory that a hollow node has for pods. Its kubelet evicts when all of it is used. */
export const podMemoryBytes = 12 * gibibyte;
/** The kernel acts later than the kubelet, by the margin that an eviction threshold leaves. */
const kernelLimitBytes = podMemoryBytes + gibibyte;
const killedExitCode = 137;

export function isOutOfMemory(runtime: ScriptedRuntime): boolean {
  return runtime.usedMemoryBytes >= podMemoryBytes;
}

/** A node's kernel. It enforces the limits of pods, and of the node, whenever a container starts or `reclaim` is called. */
export class OomKiller {
  readonly #runtime: ScriptedRuntime;
  readonly #onKill: (podUid: string) => void;
  /** The memory limit of each pod, by UID. Each pod has one container. */
  readonly #limits = new Map<string, number | undefined>();

  constructor(runtime: ScriptedRuntime, onKill: (podUid: string) => void) {
    this.#runtime = runtime;
    this.#onKill = onKill;

    const runSandbox = runtime.runPodSandbox.bind(runtime);
    runtime.runPodSandbox = (config) => {
      this.#limits.set(config.podUid, config.resources?.memoryBytes);
      return runSandbox(config);
    };
    const start = runtime.startContainer.bind(runtime);
    runtime.startContainer = (id) => start(id).then(() => this.reclaim());
  }

  async reclaim(): Promise<void> {
    const runtime = this.#runtime;
    // As in Linux, each point of `oom_score_adj` counts as a thousandth of the memory.
    const processes = Array.from(await runtime.containerStats(), ([id, { memoryBytes }]) => ({
      id,
      memoryBytes,
      podUid: runtime.state.containers.get(id)?.podUid ?? '',
      score: memoryBytes + ((runtime.oomScores.get(id) ?? 0) * kernelLimitBytes) / 1_000,
    }));
    const kill = ({ id, podUid }: (typeof processes)[number]) => {
      runtime.exit(id, killedExitCode);
      this.#onKill(podUid);
    };

    const overLimit = processes.filter(({ podUid, memoryBytes }) => memoryBytes > (this.#limits.get(podUid) ?? memoryBytes));
    for (const victim of overLimit) kill(victim);

    const others = processes.filter((one) => !overLimit.includes(one)).sort((a, b) => b.score - a.score);
    for (const victim of others) if (runtime.usedMemoryBytes > kernelLimitBytes) kill(victim);
  }
}
