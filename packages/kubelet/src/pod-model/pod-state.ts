import { createHash } from 'node:crypto';
import { type Container, durationMs, type Pod } from '@flotilla/api';
import type { ContainerStatus, PodSandbox } from '@flotilla/runtimes';
import { gracePeriodSecondsDefault } from '../limits.js';

/** A pod's state in the container runtime. */
export interface RuntimePod {
  readonly sandbox: PodSandbox | undefined;
  /** All containers, including earlier attempts. */
  readonly containers: readonly ContainerStatus[];
}

export function podUid(pod: Pod): string {
  return pod.metadata.uid ?? '';
}

/** `default/web-1`. */
export function podKey(pod: Pod): string {
  return `${pod.metadata.namespace}/${pod.metadata.name}`;
}

/** `web-1_default(uid)`: how Kubernetes' messages name a pod. */
export function podText(pod: Pod): string {
  return `${pod.metadata.name}_${pod.metadata.namespace}(${pod.metadata.uid})`;
}

/** All attempts of one container, latest first. */
export function attemptsOf(runtime: RuntimePod, name: string): readonly ContainerStatus[] {
  return runtime.containers
    .filter((status) => status.name === name)
    .sort((a, b) => b.attempt - a.attempt || b.createdAtMs - a.createdAtMs);
}

export function latestOf(runtime: RuntimePod, name: string): ContainerStatus | undefined {
  return attemptsOf(runtime, name)[0];
}

/** A sidecar is an init container with `restartPolicy: Always`. */
export function isSidecar(container: Container): boolean {
  return container.restartPolicy === 'Always';
}

export function shouldRestart(restartPolicy: string | undefined, exitCode: number): boolean {
  if (restartPolicy === 'Never') return false;
  return restartPolicy === 'OnFailure' ? exitCode !== 0 : true;
}

/**
 * A changed hash restarts the container. The image is the only mutable field that requires this.
 */
export function specHashOf(container: Container): string {
  return createHash('sha256')
    .update(JSON.stringify([container.name, container.image]))
    .digest('hex')
    .slice(0, 16);
}

export function isTerminating(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp !== undefined;
}

export function isFinished(pod: Pod): boolean {
  return pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
}

/** The termination grace period: the deletion's if set, otherwise the one in the pod's spec. */
export function graceMs(pod: Pod): number {
  const seconds = pod.metadata.deletionGracePeriodSeconds ?? pod.spec.terminationGracePeriodSeconds ?? gracePeriodSecondsDefault;
  return Math.max(0, durationMs(seconds));
}
