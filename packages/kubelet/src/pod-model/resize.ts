import { type Container, type Pod, quantityMilliValue, quantityValue, type ResourceRequirements } from '@flotilla/api';
import { isSidecar, latestOf, type RuntimePod } from './pod-state.js';

/** A running container that is to have other resources than it has. */
export interface Resize {
  readonly container: Container;
  readonly containerId: string;
  /** The container takes them only from its next start on. */
  readonly needsRestart: boolean;
  /** Its new limit of memory, if that is lower than the one before. */
  readonly lowerMemoryBytes: number | undefined;
}

/** Why a pod does not have what it asks for, as the API tells it. */
export interface ResizeState {
  readonly type: 'PodResizePending' | 'PodResizeInProgress';
  readonly reason: 'Deferred' | 'Infeasible' | 'Error';
  readonly message: string;
}

const resizable = ['cpu', 'memory'] as const;

/** @param resourcesOf what a running container has */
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
