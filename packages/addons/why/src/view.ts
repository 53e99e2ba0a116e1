import {
  type Event,
  type KubernetesObject,
  type Node,
  type Persisted,
  type Pod,
  type PodSpec,
  type ResourceType,
  resourceTypes,
} from '@flotilla/api';
import type { Diagnose } from '@flotilla/scheduling/diagnose';
import { settlingSeconds } from './limits.ts';

/**
 * What analysers know about the cluster. Every method returns undefined for "unknown": not loaded yet, or forbidden for this user.
 * Analysers conclude nothing from that.
 */
export interface View {
  readonly nowMs: number;
  /** Findings must not quote the commands or the output of containers, probes and hooks, which can contain secrets. */
  readonly hidesOutput?: boolean;
  /**
   * Lists the objects in `namespace`, or in all namespaces if it is omitted. Secrets and ConfigMaps contain
   * only their metadata.
   */
  list<T extends KubernetesObject>(type: ResourceType<T>, namespace?: string): readonly Persisted<T>[] | undefined;
  /** @returns null if the object does not exist */
  get<T extends KubernetesObject>(
    type: ResourceType<T>,
    namespace: string | undefined,
    name: string,
  ): Persisted<T> | null | undefined;
  /** The last lines of a container's log, masked, and without those from before `sinceTime`. */
  log(pod: Persisted<Pod>, container: string, previous: boolean, sinceTime?: string): readonly string[] | undefined;
  /**
   * The logs that nodes keep of deleted pods, with the one that ended last at the end.
   * @param isFresh whether to wait a moment for pods that have only just been deleted
   */
  endedLogs?(template: PodLike, labelSelector: string, isFresh: boolean): readonly ContainerLog[] | undefined;
  /** Use `quotable`. */
  mask?(pod: PodLike, text: string): string | undefined;
  /** Whether the pod accepts TCP connections on the port. */
  listens(pod: Persisted<Pod>, port: number): boolean | undefined;
  /** Returns the capacity and free space of the node's file system that holds the kubelet's root directory. */
  disk(node: Persisted<Node>): Disk | undefined;
  /** Whether any Lease in these namespaces is renewed while the caller waits, which takes up to 15 s. */
  seesRenewal?(namespaces: readonly string[]): boolean | undefined;
  /** The names of the images that were loaded into the cluster. A Node's status lists them only later, if at all. */
  loadedImages?(): readonly string[] | undefined;
  /** The scheduler's device allocator, which is large and so is loaded on demand. */
  deviceDiagnosis?(): Diagnose | undefined;
}

/** A pod, or a template of pods with its namespace. */
export interface PodLike {
  readonly metadata: { readonly namespace?: string | undefined };
  readonly spec: PodSpec;
}

/**
 * A command or an output of a pod's containers, probes or hooks, masked as its log is. Shorten it only afterwards.
 * @returns undefined if it must not be quoted
 */
export function quotable(view: View, pod: PodLike, text: string | undefined): string | undefined {
  if (view.hidesOutput === true || text === undefined) return undefined;
  return view.mask === undefined ? text : view.mask(pod, text);
}

/** Says why a pod's log is missing from a finding, if that is for lack of a permission. */
export function withheldEvidence(view: View, pod: PodLike): string | undefined {
  if (view.hidesOutput === true || quotable(view, pod, '') !== undefined) return undefined;
  return 'Its log is not quoted, because you cannot read the Secrets whose values it could contain.';
}

export interface ContainerLog {
  readonly pod: string;
  readonly container: string;
  readonly lines: readonly string[];
}

export interface FileSystem {
  readonly availableBytes: number;
  readonly capacityBytes: number;
  readonly inodes?: number;
  readonly inodesFree?: number;
}

export interface Disk extends FileSystem {
  /** What the volumes of the class `standard` hold, by the name of the PersistentVolume. */
  readonly volumes?: readonly { readonly name: string; readonly usedBytes: number }[] | undefined;
  /** The file system of the container images, which may be the same one. */
  readonly images?: FileSystem | undefined;
}

export function eventTime({ series, lastTimestamp, eventTime: first, metadata }: Event): string {
  return series?.lastObservedTime ?? lastTimestamp ?? first ?? metadata.creationTimestamp ?? '';
}

/** An object's events, newest first. */
export function eventsOf(view: View, { metadata }: Persisted): readonly Event[] {
  return (view.list(resourceTypes.events, metadata.namespace ?? 'default') ?? [])
    .filter(({ involvedObject }) => involvedObject.uid === metadata.uid)
    .sort((a, b) => Date.parse(eventTime(b)) - Date.parse(eventTime(a)));
}

export function lastWarning(view: View, object: Persisted, reason: RegExp = /./): Event | undefined {
  return eventsOf(view, object).find((event) => event.type === 'Warning' && reason.test(event.reason ?? ''));
}

export function namesOf<T extends KubernetesObject>(view: View, type: ResourceType<T>, namespace?: string): readonly string[] {
  return (view.list(type, namespace) ?? []).map(({ metadata }) => metadata.name);
}

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

export function conditionOf(
  { status }: { readonly status?: { readonly conditions?: readonly Condition[] } },
  type: string,
  value: 'True' | 'False' | 'Unknown',
): Condition | undefined {
  return status?.conditions?.find((condition) => condition.type === type && condition.status === value);
}

/** When an object was created, and when each client last changed more than its status or its scale. */
export function writeTimes({ metadata }: Persisted): readonly string[] {
  const writes = (metadata.managedFields ?? []).flatMap(({ subresource, time }) => (subresource ? [] : (time ?? [])));
  return [metadata.creationTimestamp, ...writes];
}

export function secondsSince(view: View, timestamp: string | undefined): number {
  return timestamp === undefined ? 0 : (view.nowMs - Date.parse(timestamp)) / 1_000;
}

/** Whether a change at that time may still be taking effect. False if the time is unknown. */
export function isRecent(view: View, timestamp: string | undefined, seconds: number = settlingSeconds): boolean {
  return timestamp !== undefined && secondsSince(view, timestamp) < seconds;
}
