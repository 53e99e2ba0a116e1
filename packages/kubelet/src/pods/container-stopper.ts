import type { Pod } from '@flotilla/api';
import type { Clock, Logger } from '@flotilla/base';
import type { ContainerRuntime, ContainerStatus } from '@flotilla/runtimes';
import { StopDeadline } from '@flotilla/runtimes';
import type { EventSink } from '../pod-model/event-sink.js';
import { isSidecar, podKey, type RuntimePod } from '../pod-model/pod-state.js';
import { runHook } from './lifecycle-hooks.js';

/**
 * Kubernetes' minimum time between SIGTERM and SIGKILL, regardless of the grace period and the time
 * spent in `preStop`.
 */
const graceMsMin = 2_000;

export interface Stop {
  readonly status: ContainerStatus;
  /** The message of the `Killing` event. */
  readonly message: string;
  readonly deadline: StopDeadline;
}

interface StopperDeps {
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly events: EventSink;
  readonly log: Logger;
}

/**
 * Stops containers: `preStop` hook, SIGTERM, then SIGKILL at the deadline. They stop concurrently,
 * except that a sidecar gets SIGTERM only after the containers that started after it have exited.
 */
export async function stopContainers(deps: StopperDeps, pod: Pod, runtime: RuntimePod, stops: readonly Stop[]): Promise<void> {
  const sidecars = (pod.spec.initContainers ?? []).filter(isSidecar).map(({ name }) => name);
  const others = stops.filter(({ status }) => !sidecars.includes(status.name));
  const ending = others.map((stop) => stopOne(deps, pod, runtime, stop, []));
  for (const name of sidecars.reverse()) {
    const stop = stops.find(({ status }) => status.name === name);
    if (stop !== undefined) ending.push(stopOne(deps, pod, runtime, stop, [...ending]));
  }
  await Promise.all(ending);
}

/** Stops all containers of a pod within one grace period, then its sandbox. */
export async function stopPod(deps: StopperDeps, pod: Pod, runtime: RuntimePod, graceMs: number): Promise<void> {
  const deadline = new StopDeadline(deps.clock.monotonicMs() + graceMs);
  const stops = runtime.containers
    .filter(({ state }) => state === 'CONTAINER_RUNNING')
    .map((status) => ({ status, message: `Stopping container ${status.name}`, deadline }));
  await stopContainers(deps, pod, runtime, stops);
  if (runtime.sandbox !== undefined) await deps.runtime.stopPodSandbox(runtime.sandbox.id);
}

async function stopOne(
  deps: StopperDeps,
  pod: Pod,
  runtime: RuntimePod,
  { status, message, deadline }: Stop,
  before: readonly Promise<void>[],
): Promise<void> {
  const { events, clock } = deps;
  events.record(pod, 'Normal', 'Killing', message, status.name);
  if (status.state === 'CONTAINER_RUNNING') await runPreStop(deps, pod, runtime, status, deadline);
  await Promise.all(before);
  const leastMs = clock.monotonicMs() + graceMsMin;
  await deps.runtime.stopContainer(status.id, deadline.atMs < leastMs ? new StopDeadline(leastMs) : deadline);
}

async function runPreStop(
  { runtime, clock, events, log }: StopperDeps,
  pod: Pod,
  { sandbox }: RuntimePod,
  status: ContainerStatus,
  deadline: StopDeadline,
): Promise<void> {
  const container = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].find(({ name }) => name === status.name);
  const handler = container?.lifecycle?.preStop;
  const leftMs = deadline.atMs - clock.monotonicMs();
  if (container === undefined || handler === undefined || leftMs <= 0) return;
  const target = { runtime, clock, container, containerId: status.id, podIp: sandbox?.ip ?? '' };
  await runHook(handler, target, leftMs).catch((error: unknown) => {
    log.warn({ err: error, pod: podKey(pod), container: status.name }, 'the preStop hook failed');
    // A hook's output may contain secrets, and events have more readers than pods.
    events.record(pod, 'Warning', 'FailedPreStopHook', 'PreStopHook failed', status.name);
  });
}
