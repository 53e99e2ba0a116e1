import type {
  ContainerStatus as ApiContainerStatus,
  Container,
  ContainerState,
  ContainerStateTerminated,
  ResourceRequirements,
  VolumeMount,
  VolumeMountStatus,
} from '@flotilla/api';
import type { ContainerStatus } from '@flotilla/runtimes';
import { attemptsOf, type RuntimePod } from '../pod-model/pod-state.js';
import type { NodeFeatures } from '../pod-model/unsupported-fields.js';
import { apiTime } from './api-time.js';

/** The inputs for computing a container's status. */
export interface StatusFacts {
  readonly runtime: RuntimePod;
  readonly runtimeName: string;
  /** Undefined if an earlier kubelet started the containers. */
  readonly features?: NodeFeatures | undefined;
  readonly waiting: ReadonlyMap<string, { readonly reason: string; readonly message: string }>;
  /** A container's actual resources. */
  resourcesOf(containerId: string, container: Container): ResourceRequirements;
  isReady(containerId: string): boolean;
  isStarted(containerId: string): boolean;
}

export function containerStatusOf(
  facts: StatusFacts,
  container: Container,
  old: readonly ApiContainerStatus[] | undefined,
  waitingReason: string,
): ApiContainerStatus {
  const [latest, previous] = attemptsOf(facts.runtime, container.name);
  const waiting = facts.waiting.get(container.name);
  const running = latest?.state === 'CONTAINER_RUNNING';
  const started = running && facts.isStarted(latest.id);
  const state = stateOf(facts, latest, waiting, waitingReason);
  const lastEnded = state.waiting !== undefined && latest?.state === 'CONTAINER_EXITED' ? latest : previous;
  const before = old?.find(({ name }) => name === container.name);
  // Keep a terminated status after the container was removed from the runtime.
  if (latest === undefined && waiting === undefined && before?.state?.terminated !== undefined) return before;
  const { volumeMounts = [] } = container;
  return {
    name: container.name,
    state,
    lastState: lastEnded?.state === 'CONTAINER_EXITED' ? { terminated: terminated(facts, lastEnded) } : {},
    ready: isReady(facts, latest, started),
    restartCount: latest?.attempt ?? before?.restartCount ?? 0,
    image: container.image ?? '',
    imageID: latest?.imageRef ?? '',
    ...(latest !== undefined && { containerID: containerId(facts, latest) }),
    started,
    ...(volumeMounts.length > 0 && {
      volumeMounts: volumeMounts.map((mount, i) => volumeMountOf(mount, facts.features, before?.volumeMounts?.[i])),
    }),
    ...(latest !== undefined && resources(facts.resourcesOf(latest.id, container))),
  };
}

function volumeMountOf(
  { name, mountPath, readOnly, recursiveReadOnly = 'Disabled' }: VolumeMount,
  features: NodeFeatures | undefined,
  before: VolumeMountStatus | undefined,
): VolumeMountStatus {
  const isPossible = features === undefined ? before?.recursiveReadOnly === 'Enabled' : features.recursiveReadOnlyMounts;
  const isRecursive = recursiveReadOnly !== 'Disabled' && isPossible === true;
  return { name, mountPath, ...(readOnly === true && { readOnly, recursiveReadOnly: isRecursive ? 'Enabled' : 'Disabled' }) };
}

function resources(has: ResourceRequirements): Pick<ApiContainerStatus, 'resources' | 'allocatedResources'> {
  return { resources: has, ...(has.requests !== undefined && { allocatedResources: has.requests }) };
}

function isReady(facts: StatusFacts, latest: ContainerStatus | undefined, started: boolean): boolean {
  return latest !== undefined && started && facts.isReady(latest.id);
}

function stateOf(
  facts: StatusFacts,
  latest: ContainerStatus | undefined,
  waiting: { readonly reason: string; readonly message: string } | undefined,
  waitingReason: string,
): ContainerState {
  if (latest?.state === 'CONTAINER_RUNNING') return { running: { startedAt: apiTime(latest.startedAtMs ?? latest.createdAtMs) } };
  if (waiting !== undefined) return { waiting: { ...waiting } };
  if (latest?.state === 'CONTAINER_EXITED') return { terminated: terminated(facts, latest) };
  return { waiting: { reason: waitingReason } };
}

function terminated(facts: StatusFacts, status: ContainerStatus): ContainerStateTerminated {
  const finishedAtMs = status.finishedAtMs ?? status.createdAtMs;
  return {
    exitCode: status.exitCode ?? 0,
    ...(status.signal !== undefined && { signal: status.signal }),
    reason: status.reason ?? (status.exitCode === 0 ? 'Completed' : 'Error'),
    ...(status.message !== undefined && { message: status.message }),
    startedAt: apiTime(status.startedAtMs ?? finishedAtMs),
    finishedAt: apiTime(finishedAtMs),
    containerID: containerId(facts, status),
  };
}

function containerId(facts: StatusFacts, status: ContainerStatus): string {
  return `${facts.runtimeName}://${status.id}`;
}
