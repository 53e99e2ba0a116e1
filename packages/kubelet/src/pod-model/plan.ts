import { type Container, durationMs, type Pod } from '@flotilla/api';
import type { ContainerStatus } from '@flotilla/runtimes';
import { isSidecar, latestOf, podText, type RuntimePod, shouldRestart, specHashOf } from './pod-state.js';

export interface PlanInput {
  readonly pod: Pod;
  readonly runtime: RuntimePod;
  readonly nowMs: number;
  /** When the pod was first seen by a kubelet, for `activeDeadlineSeconds`. */
  readonly startTimeMs: number;
  /**
   * The remaining and the total restart backoff after an attempt that exited at `finishedAtMs`. The
   * total appears in the status message.
   */
  backoff(containerName: string, finishedAtMs: number): { readonly remainingMs: number; readonly currentMs: number };
  /** The probe that reached its failure threshold for this container, if any. */
  failedProbe(containerId: string): 'liveness' | 'startup' | undefined;
  /** Whether the container's startup probe, if it has one, has succeeded. */
  isStarted(containerId: string): boolean;
}

export interface Start {
  readonly container: Container;
  readonly attempt: number;
  /** The ID of a container that was created but not started before the kubelet restarted. */
  readonly createdId: string | undefined;
  /** When the previous attempt exited. */
  readonly previousFinishedAtMs: number | undefined;
}

interface Kill {
  readonly status: ContainerStatus;
  readonly message: string;
  /** Overrides the pod's termination grace period. */
  readonly graceSeconds?: number | bigint | undefined;
}

/** The actions of one pod sync. A pure function of `PlanInput`. */
export interface Plan {
  readonly createSandbox: boolean;
  readonly kill: readonly Kill[];
  readonly start: readonly Start[];
  /** Containers that wait, with the reason that their status shows. */
  readonly waiting: ReadonlyMap<string, { readonly reason: string; readonly message: string }>;
  /** Set when the pod reaches a terminal phase. Its containers and sandbox must then be stopped. */
  readonly finished: Finish | undefined;
  /** Delay until the next sync that is needed even without an event. */
  readonly wakeInMs: number | undefined;
}

export interface Finish {
  readonly phase: 'Succeeded' | 'Failed';
  readonly reason?: string;
  readonly message?: string;
  /** The node terminated the pod, which therefore gets a `DisruptionTarget` condition. */
  readonly disrupted?: boolean;
  /** The pod was rejected at admission. */
  readonly refused?: boolean;
}

interface Draft {
  readonly kill: Kill[];
  readonly start: Start[];
  readonly waiting: Map<string, { reason: string; message: string }>;
  wakeInMs: number | undefined;
}

/**
 * Compares the pod's spec with its runtime state. Init containers run in sequence, then all app
 * containers start together.
 */
export function plan(input: PlanInput): Plan {
  const draft: Draft = { kill: [], start: [], waiting: new Map(), wakeInMs: undefined };
  const finished = finish(input, draft);
  if (finished !== undefined)
    return { createSandbox: false, kill: [], start: [], waiting: new Map(), finished, wakeInMs: undefined };
  const left = leftBehind(input.runtime);
  if (left.length > 0) return { createSandbox: false, finished: undefined, ...draft, kill: left };
  if (planInit(input, draft))
    for (const container of input.pod.spec.containers) planContainer(input, container, input.pod.spec.restartPolicy, draft);
  // Ephemeral containers need a ready sandbox, never restart, and do not affect the pod's phase.
  if (input.runtime.sandbox?.state === 'SANDBOX_READY')
    for (const container of input.pod.spec.ephemeralContainers ?? []) planContainer(input, container, 'Never', draft);
  const { sandbox } = input.runtime;
  const createSandbox = draft.start.length > 0 && sandbox?.state !== 'SANDBOX_READY';
  return { createSandbox, finished: undefined, ...draft };
}

/**
 * Containers that outlived their sandbox. They must restart in the new sandbox, which has a
 * different network namespace.
 */
function leftBehind({ sandbox, containers }: RuntimePod): readonly Kill[] {
  if (sandbox?.state !== 'SANDBOX_NOTREADY') return [];
  const message = 'Pod sandbox changed, it will be killed and re-created.';
  return containers.filter(({ state }) => state === 'CONTAINER_RUNNING').map((status) => ({ status, message }));
}

/**
 * The containers of the pod's ready sandbox. Whatever init containers prepared in an earlier
 * sandbox (network, tmpfs) may be lost.
 */
function inReadySandbox({ sandbox, containers }: RuntimePod): RuntimePod {
  const id = sandbox?.state === 'SANDBOX_READY' ? sandbox.id : undefined;
  return { sandbox, containers: containers.filter(({ podSandboxId }) => podSandboxId === id) };
}

/**
 * Whether the init containers have completed. The existence of an app container proves this even if
 * they were garbage-collected.
 */
export function isInitialized(pod: Pod, runtime: RuntimePod, isStarted: (containerId: string) => boolean): boolean {
  if (pod.spec.containers.some((container) => latestOf(runtime, container.name) !== undefined)) return true;
  return (pod.spec.initContainers ?? []).every((container) => {
    const status = latestOf(runtime, container.name);
    if (isSidecar(container)) return status?.state === 'CONTAINER_RUNNING' && isStarted(status.id);
    return status?.state === 'CONTAINER_EXITED' && status.exitCode === 0;
  });
}

function finish(input: PlanInput, draft: Draft): Finish | undefined {
  const { pod, runtime } = input;
  const deadlineSeconds = pod.spec.activeDeadlineSeconds;
  if (deadlineSeconds !== undefined) {
    const remainingMs = input.startTimeMs + durationMs(deadlineSeconds) - input.nowMs;
    if (remainingMs <= 0)
      return {
        phase: 'Failed',
        reason: 'DeadlineExceeded',
        message: 'Pod was active on the node longer than the specified deadline',
      };
    wakeIn(draft, remainingMs);
  }
  const policy = pod.spec.restartPolicy;
  const failedInit = (pod.spec.initContainers ?? []).some((container) => {
    const status = latestOf(runtime, container.name);
    return !isSidecar(container) && status?.state === 'CONTAINER_EXITED' && status.exitCode !== 0 && policy === 'Never';
  });
  if (failedInit && !isInitialized(pod, inReadySandbox(runtime), input.isStarted)) return { phase: 'Failed' };
  const ends = pod.spec.containers.map((container) => latestOf(runtime, container.name));
  const over = ends.every((status) => status?.state === 'CONTAINER_EXITED' && !shouldRestart(policy, status.exitCode ?? 0));
  if (!over || ends.length === 0) return undefined;
  return { phase: ends.every((status) => status?.exitCode === 0) ? 'Succeeded' : 'Failed' };
}

/** @returns whether the pod's main containers may run */
function planInit(input: PlanInput, draft: Draft): boolean {
  const { pod } = input;
  const runtime = inReadySandbox(input.runtime);
  const initContainers = pod.spec.initContainers ?? [];
  const initialized = isInitialized(pod, runtime, input.isStarted);
  for (const container of initContainers) {
    const status = latestOf(runtime, container.name);
    if (isSidecar(container)) {
      planContainer(input, container, 'Always', draft);
      if (initialized || (status?.state === 'CONTAINER_RUNNING' && input.isStarted(status.id))) continue;
      return false;
    }
    if (initialized || (status?.state === 'CONTAINER_EXITED' && status.exitCode === 0)) continue;
    // `finish` has already failed the pod if its restart policy forbids another attempt.
    planContainer(input, container, status === undefined ? 'Always' : pod.spec.restartPolicy, draft);
    return false;
  }
  return true;
}

function planContainer(input: PlanInput, container: Container, restartPolicy: string | undefined, draft: Draft): void {
  const status = latestOf(input.runtime, container.name);
  if (status === undefined) {
    draft.start.push({ container, attempt: 0, createdId: undefined, previousFinishedAtMs: undefined });
  } else if (status.state === 'CONTAINER_CREATED') {
    const isUsable = inReadySandbox(input.runtime).containers.includes(status);
    const start = isUsable
      ? { attempt: status.attempt, createdId: status.id }
      : { attempt: status.attempt + 1, createdId: undefined };
    draft.start.push({ container, ...start, previousFinishedAtMs: undefined });
  } else if (status.state === 'CONTAINER_RUNNING') {
    planRunning(input, container, status, restartPolicy, draft);
  } else if (shouldRestart(restartPolicy, status.exitCode ?? 0)) {
    planRestart(input, container, status, draft);
  }
}

function planRunning(
  input: PlanInput,
  container: Container,
  status: ContainerStatus,
  restartPolicy: string | undefined,
  draft: Draft,
): void {
  const probe = input.failedProbe(status.id);
  if (probe !== undefined) {
    const graceSeconds = container[`${probe}Probe`]?.terminationGracePeriodSeconds;
    const intent = restartPolicy === 'Never' ? '' : ', will be restarted';
    draft.kill.push({ status, message: `Container ${container.name} failed ${probe} probe${intent}`, graceSeconds });
  } else if (status.specHash !== specHashOf(container)) {
    draft.kill.push({ status, message: `Container ${container.name} definition changed, will be restarted` });
  }
}

function planRestart(input: PlanInput, container: Container, status: ContainerStatus, draft: Draft): void {
  const finishedAtMs = status.finishedAtMs ?? status.createdAtMs;
  const { remainingMs, currentMs } = input.backoff(container.name, finishedAtMs);
  if (remainingMs === 0) {
    draft.start.push({ container, attempt: status.attempt + 1, createdId: undefined, previousFinishedAtMs: finishedAtMs });
    return;
  }
  wakeIn(draft, remainingMs);
  const message = `back-off ${goDuration(currentMs)} restarting failed container=${container.name} pod=${podText(input.pod)}`;
  draft.waiting.set(container.name, { reason: 'CrashLoopBackOff', message });
}

function wakeIn(draft: Draft, ms: number): void {
  draft.wakeInMs = Math.min(ms, draft.wakeInMs ?? Number.POSITIVE_INFINITY);
}

/** 80000 → `1m20s`, as Go prints a duration of whole seconds. */
export function goDuration(ms: number): string {
  const seconds = Math.round(ms / 1_000);
  return seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${seconds % 60}s`;
}
