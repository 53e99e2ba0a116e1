import type { ContainerStatus as ApiContainerStatus, Container, Pod, PodStatus } from '@flotilla/api';
import { type Finish, isInitialized } from '../pod-model/plan.js';
import { isFinished, isSidecar, type RuntimePod } from '../pod-model/pod-state.js';
import type { ResizeState } from '../pod-model/resize.js';
import { apiTime } from './api-time.js';
import { podConditions } from './conditions.js';
import { containerStatusOf, type StatusFacts } from './container-status.js';

export interface PodStatusInput extends StatusFacts {
  readonly pod: Pod;
  readonly runtime: RuntimePod;
  readonly hostIp: string;
  /** When the kubelet first saw the pod. Used unless `status.startTime` is already set. */
  readonly startTimeMs: number;
  readonly nowMs: number;
  readonly finished: Finish | undefined;
  /** The pod is being deleted, and its containers have stopped for good. */
  readonly terminated: boolean;
  /** Why a resize is pending or has failed. */
  readonly resize: ResizeState | undefined;
}

/** Computes the pod's full status from its runtime state. Keeps conditions set by other writers. */
export function podStatus(input: PodStatusInput): PodStatus {
  const { pod, runtime, hostIp } = input;
  const old = pod.status ?? {};
  const { generation } = pod.metadata;
  const { reason, message } = input.finished ?? old;
  const common = {
    ...(generation !== undefined && { observedGeneration: generation }),
    ...(reason !== undefined && { reason }),
    ...(message !== undefined && { message }),
    startTime: old.startTime ?? apiTime(input.startTimeMs),
    ...(old.qosClass !== undefined && { qosClass: old.qosClass }),
  };
  if (hasNeverBegun(input)) return { ...common, phase: 'Failed' };
  // The containers of a finished pod may have been deleted.
  const wasInitialized =
    isFinished(pod) && old.conditions?.some(({ type, status }) => type === 'Initialized' && status === 'True');
  const initialized = wasInitialized === true || isInitialized(pod, runtime, input.isStarted);
  const containerStatuses = pod.spec.containers.map((container) =>
    containerStatusOf(input, container, old.containerStatuses, initialized ? 'ContainerCreating' : waitingReason(pod)),
  );
  const initContainerStatuses = (pod.spec.initContainers ?? []).map((container) => {
    const status = containerStatusOf(input, container, old.initContainerStatuses, 'PodInitializing');
    // A regular init container is ready once it has exited successfully.
    return isSidecar(container) ? status : { ...status, ready: status.state?.terminated?.exitCode === 0 };
  });
  const ephemeralContainerStatuses = (pod.spec.ephemeralContainers ?? []).map((container) => {
    const { started: _, ...status } = containerStatusOf(input, container, old.ephemeralContainerStatuses, 'ContainerCreating');
    return status; // ephemeral containers have no probes
  });
  const phase = phaseOf(input, initialized, containerStatuses, initContainerStatuses);
  const podIp = runtime.sandbox?.ip || old.podIP; // containerd reports no IP for a stopped sandbox
  const conditions = podConditions({
    pod,
    runtime,
    phase,
    initialized,
    containerStatuses,
    initContainerStatuses,
    nowMs: input.nowMs,
    resize: input.resize,
    disruption: input.finished?.disrupted === true ? input.finished.message : undefined,
  });
  return {
    ...common,
    phase,
    conditions,
    hostIP: hostIp,
    hostIPs: [{ ip: hostIp }],
    ...(podIp !== undefined && { podIP: podIp, podIPs: [{ ip: podIp }] }),
    ...(initContainerStatuses.length > 0 && { initContainerStatuses }),
    containerStatuses,
    ...(ephemeralContainerStatuses.length > 0 && { ephemeralContainerStatuses }),
  };
}

/** A rejected pod gets no container statuses, or clients would show `ContainerCreating` forever. */
function hasNeverBegun({ pod, runtime, finished }: PodStatusInput): boolean {
  const { phase, containerStatuses } = pod.status ?? {};
  return finished?.refused === true || (phase === 'Failed' && containerStatuses === undefined && runtime.sandbox === undefined);
}

function waitingReason(pod: Pod): string {
  return (pod.spec.initContainers ?? []).length > 0 ? 'PodInitializing' : 'ContainerCreating';
}

/**
 * Follows "Pod phase" in Kubernetes' Pod Lifecycle documentation. A terminal phase never changes.
 */
function phaseOf(
  input: PodStatusInput,
  initialized: boolean,
  statuses: readonly ApiContainerStatus[],
  initStatuses: readonly ApiContainerStatus[],
): string {
  const { pod, finished } = input;
  const old = pod.status?.phase;
  if (old === 'Succeeded' || old === 'Failed') return old;
  if (finished !== undefined) return finished.phase;
  const ended = statuses.filter(({ state, lastState }) => state?.terminated ?? (state?.waiting && lastState?.terminated));
  const running = statuses.some(({ state }) => state?.running);
  if (input.terminated) return terminalPhase(statuses, initStatuses, pod.spec.initContainers ?? []);
  if (!initialized || statuses.length > ended.length + statuses.filter(({ state }) => state?.running).length) return 'Pending';
  return running || ended.length > 0 ? 'Running' : 'Pending';
}

function terminalPhase(
  statuses: readonly ApiContainerStatus[],
  initStatuses: readonly ApiContainerStatus[],
  initContainers: readonly Container[],
): string {
  const regularInit = initStatuses.filter((_, i) => !isSidecar(initContainers[i] ?? { name: '' }));
  const succeeded = (status: ApiContainerStatus) => status.state?.terminated?.exitCode === 0;
  return statuses.every(succeeded) && regularInit.every(succeeded) ? 'Succeeded' : 'Failed';
}
