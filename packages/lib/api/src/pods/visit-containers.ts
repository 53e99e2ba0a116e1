import type { Container, PodSpec } from '../generated/types.js';
import type { Draft } from '../objects.js';

/** Every container of a pod, in the order of `containersWithPaths`. */
export function containersOf(spec: Draft<PodSpec>): readonly Draft<Container>[] {
  return [...(spec.initContainers ?? []), ...(spec.containers ?? []), ...(spec.ephemeralContainers ?? [])];
}

/** Returns each container with its field path, in Kubernetes' order: init, regular, ephemeral. */
export function containersWithPaths(spec: Draft<PodSpec>, field: string): readonly (readonly [Draft<Container>, string])[] {
  const found: [Draft<Container>, string][] = [];
  for (const name of ['initContainers', 'containers', 'ephemeralContainers'] as const)
    for (const [index, container] of (spec[name] ?? []).entries()) found.push([container, `${field}.${name}[${index}]`]);
  return found;
}

/** The PodStatus fields that hold container statuses. */
export const statusLists = ['containerStatuses', 'initContainerStatuses', 'ephemeralContainerStatuses'] as const;
