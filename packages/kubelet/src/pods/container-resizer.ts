import { type Container, equalJson, jsonText, type Pod, type PodSpec, type ResourceRequirements } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import type { ContainerRuntime, PodResources } from '@flotilla/runtimes';
import type { Refusal } from '../pod-model/admission.js';
import type { EventSink } from '../pod-model/event-sink.js';
import { isSidecar, latestOf, type RuntimePod } from '../pod-model/pod-state.js';
import { planResizes, type Resize, type ResizeState } from '../pod-model/resize.js';
import { type CgroupSettings, containerResources, podResources } from '../pod-model/resources.js';

export interface ResizerDeps {
  readonly runtime: ContainerRuntime;
  readonly events: EventSink;
  readonly cgroups: CgroupSettings;
  /** Rejects a resize that does not fit on the node, as `Infeasible` or `Deferred`. */
  resizeRefusal(pod: Pod): Refusal | undefined;
}

/** Resizes one pod's running containers in place, and tracks their actual resources. */
export class ContainerResizer {
  readonly #deps: ResizerDeps;
  readonly #applied = new Map<string, ResourceRequirements>();
  /** The pod's spec at the most recent container start. */
  #startSpec: PodSpec | undefined;
  #podCgroup: PodResources | undefined;
  #state: ResizeState | undefined;
  /** A resize has begun, and its `ResizeCompleted` event has not been recorded yet. */
  #isUnderWay = false;

  constructor(deps: ResizerDeps) {
    this.#deps = deps;
  }

  get state(): ResizeState | undefined {
    return this.#state;
  }

  /** Records the spec that containers are about to start with. */
  starting({ spec }: Pod): void {
    this.#startSpec = spec;
  }

  /**
   * A container's actual resources. For one started by an earlier kubelet, they come from the pod's
   * status.
   */
  resourcesOf(pod: Pod, containerId: string, container: Container): ResourceRequirements {
    const known = this.#applied.get(containerId);
    if (known !== undefined) return known;
    const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
    const shown = [...containerStatuses, ...initContainerStatuses].find((status) =>
      status.containerID?.endsWith(`//${containerId}`),
    );
    const { containers = [], initContainers = [] } = this.#startSpec ?? {};
    const started = [...containers, ...initContainers].find(({ name }) => name === container.name);
    const resources = shown?.resources ?? (started ?? container).resources ?? {};
    this.#applied.set(containerId, resources);
    return resources;
  }

  /** @returns the resizes that require a container restart */
  async resize(pod: Pod, runtime: RuntimePod): Promise<readonly Resize[]> {
    const resizes = planResizes(pod, runtime, (id, container) => this.resourcesOf(pod, id, container));
    const ids = new Set(runtime.containers.map(({ id }) => id));
    for (const id of this.#applied.keys()) if (!ids.has(id)) this.#applied.delete(id);
    this.#state = undefined;
    if (resizes.length === 0) {
      await this.#resizePod(pod, runtime);
      if (pod.spec.containers.every(({ name }) => latestOf(runtime, name)?.state === 'CONTAINER_RUNNING')) this.#tellEnd(pod);
      return [];
    }
    const refusal = this.#deps.resizeRefusal(pod);
    if (refusal !== undefined) {
      this.#state = { type: 'PodResizePending', reason: refusal.reason as 'Deferred' | 'Infeasible', message: refusal.message };
      return [];
    }
    this.#isUnderWay = true;
    await this.#resizePod(pod, runtime);
    for (const one of resizes) if (!one.needsRestart) await this.#apply(pod, one);
    await this.#resizePod(pod, runtime);
    const restarts = resizes.filter(({ needsRestart }) => needsRestart);
    if (restarts.length === 0 && this.#state === undefined) this.#tellEnd(pod);
    return restarts;
  }

  /** The pod's cgroup grows before its containers and shrinks after them. */
  async #resizePod(pod: Pod, runtime: RuntimePod): Promise<void> {
    if (runtime.sandbox?.state !== 'SANDBOX_READY') return;
    const asRunning = (container: Container): Container => {
      const status = latestOf(runtime, container.name);
      return status?.state === 'CONTAINER_RUNNING'
        ? { ...container, resources: this.resourcesOf(pod, status.id, container) }
        : container;
    };
    const { containers, initContainers = [] } = pod.spec;
    const has = podResources({
      ...pod,
      spec: { ...pod.spec, containers: containers.map(asRunning), initContainers: initContainers.map(asRunning) },
    });
    const wants = podResources(pod, this.#deps.cgroups);
    const next = {
      ...wants,
      memoryBytes: higherLimit(has.memoryBytes, wants.memoryBytes),
      cpuMillis: higherLimit(has.cpuMillis, wants.cpuMillis),
    };
    if (equalJson(next, this.#podCgroup)) return;
    try {
      await this.#deps.runtime.updatePodResources?.(runtime.sandbox.id, next);
      this.#podCgroup = next;
    } catch (error) {
      this.#state = { type: 'PodResizeInProgress', reason: 'Error', message: `failed to resize the pod: ${errorMessage(error)}` };
    }
  }

  #tellEnd(pod: Pod): void {
    if (!this.#isUnderWay) return;
    this.#isUnderWay = false;
    const of = (containers: readonly Container[]) =>
      containers.map(({ name, resources: { limits, requests } = {} }) => ({ name, resources: { limits, requests } }));
    const sidecars = of((pod.spec.initContainers ?? []).filter(isSidecar));
    const now = { ...(sidecars.length > 0 && { initContainers: sidecars }), containers: of(pod.spec.containers) };
    this.#deps.events.record(pod, 'Normal', 'ResizeCompleted', `Pod resize completed: ${jsonText(now)}`);
  }

  async #apply(pod: Pod, { container, containerId, lowerMemoryBytes }: Resize): Promise<void> {
    const { runtime } = this.#deps;
    try {
      const used = lowerMemoryBytes === undefined ? 0 : ((await runtime.containerStats()).get(containerId)?.memoryBytes ?? 0);
      if (lowerMemoryBytes !== undefined && used > lowerMemoryBytes)
        throw new Error(`attempting to set container memory limit (${lowerMemoryBytes}) below current usage (${used})`);
      await runtime.updateContainerResources(containerId, containerResources(pod, container, this.#deps.cgroups));
      this.#applied.set(containerId, container.resources ?? {});
    } catch (error) {
      const message = `failed to resize container ${JSON.stringify(container.name)}: ${errorMessage(error)}`;
      this.#state = { type: 'PodResizeInProgress', reason: 'Error', message };
    }
  }
}

/** Undefined is unlimited. */
function higherLimit(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? undefined : Math.max(a, b);
}
