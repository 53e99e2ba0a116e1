import { type Container, type Pod, type PodStatus, quantityMilliValue, quantityValue } from '@flotilla/api';
import { podCondition } from '@flotilla/controller-kit';

/**
 * Amounts by resource name: `cpu` in millicores, everything else in whole units (bytes, pods,
 * devices).
 */
export type Resources = ReadonlyMap<string, number>;

/**
 * Default requests for scoring a container that has none: 0.1 cores and 200 MiB, as in Kubernetes.
 */
const nonZeroDefaults: Resources = new Map([
  ['cpu', 100],
  ['memory', 200 * 1024 * 1024],
]);

export function parseResources(quantities: Readonly<Record<string, string | number>> | undefined): Resources {
  return new Map(Object.entries(quantities ?? {}).map(([name, text]) => [name, parseAmount(name, text)]));
}

function parseAmount(name: string, text: string | number): number {
  return name === 'cpu' ? quantityMilliValue(text) : quantityValue(text);
}

/** Adds `amounts` to `sum` in place, or subtracts them if `sign` is −1. */
export function accumulate(sum: Map<string, number>, amounts: Resources, sign: 1 | -1 = 1): void {
  for (const [name, amount] of amounts) sum.set(name, (sum.get(name) ?? 0) + sign * amount);
}

/**
 * A pod's effective requests: the larger of its containers' sum and the peak during any init
 * container, plus overhead. A restartable init container (sidecar) runs alongside all later
 * containers (KEP-753).
 * @param nonZero use defaults for missing CPU and memory requests, for scoring
 */
export function podRequests(pod: Pod, nonZero = false): Resources {
  const requestsOf = (container: Container) => withDefaults(containerRequests(pod, container), nonZero);
  const running = new Map<string, number>();
  for (const container of pod.spec.containers) accumulate(running, requestsOf(container));
  const sidecars = new Map<string, number>();
  const starting = new Map<string, number>();
  for (const container of pod.spec.initContainers ?? []) {
    const requests = requestsOf(container);
    if (container.restartPolicy === 'Always') {
      accumulate(running, requests);
      accumulate(sidecars, requests);
      raise(starting, sidecars);
      continue;
    }
    const turn = new Map(sidecars);
    accumulate(turn, requests);
    raise(starting, turn);
  }
  raise(running, starting);
  // Requests of the pod as a whole replace the sum over its containers (KEP-2837).
  for (const [name, amount] of parseResources(pod.spec.resources?.requests)) running.set(name, amount);
  accumulate(running, parseResources(pod.spec.overhead));
  if (pod.spec.resources?.requests === undefined || pod.status?.resources === undefined) return running;
  // Account for an in-place resize of pod-level requests, as for a container. The amounts in `pod.status`
  // already include the pod overhead.
  const occupied = occupiedRequests(pod, running, pod.status);
  for (const name of Object.keys(pod.spec.resources.requests)) running.set(name, occupied.get(name) ?? 0);
  return running;
}

function containerRequests(pod: Pod, { name, resources }: Container): Resources {
  const desired = parseResources(resources?.requests);
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const status = [...containerStatuses, ...initContainerStatuses].find((one) => one.name === name);
  return status?.resources === undefined ? desired : occupiedRequests(pod, desired, status);
}

/**
 * During an in-place resize, a pod or container occupies the largest of its desired, allocated and
 * actual requests. A resize that the kubelet found infeasible will never happen, and does not count.
 */
function occupiedRequests(pod: Pod, desired: Resources, status: Pick<PodStatus, 'resources' | 'allocatedResources'>): Resources {
  const occupied = new Map(parseResources(status.resources?.requests));
  raise(occupied, parseResources(status.allocatedResources));
  if (podCondition(pod, 'PodResizePending')?.reason !== 'Infeasible') raise(occupied, desired);
  return occupied;
}

function withDefaults(requests: Resources, nonZero: boolean): Resources {
  return nonZero ? new Map([...nonZeroDefaults, ...requests]) : requests;
}

function raise(to: Map<string, number>, least: Resources): void {
  for (const [name, amount] of least) if (amount > (to.get(name) ?? 0)) to.set(name, amount);
}
