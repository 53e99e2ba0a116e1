import { type Container, type Pod, quantityMilliValue, quantityValue, type ResourceRequirements } from '@flotilla/api';
import { isSidecar, latestOf, type RuntimePod } from './pod-state.js';

/** A running container whose actual resources differ from its spec. */
export interface Resize {
  readonly container: Container;
  readonly containerId: string;
  /** The container's `resizePolicy` requires a restart for this change. */
  readonly needsRestart: boolean;
  /** The new memory limit, if it is lower than the current one. */
  readonly lowerMemoryBytes: number | undefined;
}

/** The pod condition that explains why a resize is not complete. */
export interface ResizeState {
  readonly type: 'PodResizePending' | 'PodResizeInProgress';
  readonly reason: 'Deferred' | 'Infeasible' | 'Error';
  readonly message: string;
}

const resizable = ['cpu', 'memory'] as const;

/** @param resourcesOf returns the actual resources of a running container */
export function planResizes(
  { spec }: Pod,
  runtime: RuntimePod,
  resourcesOf: (containerId: string, container: Container) => ResourceRequirements,
): readonly Resize[] {
  return [...spec.containers, ...(spec.initContainers ?? []).filter(isSidecar)].flatMap((container) => {
    const status = latestOf(runtime, container.name);
    if (status?.state !== 'CONTAINER_RUNNING') return [];
    const [has, wants] = [resourcesOf(status.id, container), container.resources ?? {}];
    const changed = resizable.filter((name) => !sameAmount(has, wants, name));
    if (changed.length === 0) return [];
    const [before, after] = [has, wants].map(({ limits }) => limits?.['memory']).map((text) => text && quantityValue(text));
    return [
      {
        container,
        containerId: status.id,
        needsRestart: (container.resizePolicy ?? []).some(
          ({ resourceName, restartPolicy }) =>
            restartPolicy === 'RestartContainer' && changed.some((name) => name === resourceName),
        ),
        lowerMemoryBytes: after && after < (before || Number.POSITIVE_INFINITY) ? after : undefined,
      },
    ];
  });
}

function sameAmount(a: ResourceRequirements, b: ResourceRequirements, name: (typeof resizable)[number]): boolean {
  return (['requests', 'limits'] as const).every((kind) => {
    const [one, other] = [a[kind]?.[name], b[kind]?.[name]];
    return one === other || (one !== undefined && other !== undefined && quantityMilliValue(one) === quantityMilliValue(other));
  });
}
