import { hasReason, isRecord, jsonText, type Pod, type PodStatus } from '@flotilla/api';
import { type BackoffLimits, backoffMs, type Cancel, type Clock, type Logger, type Random } from '@flotilla/base';
import type { ResourceClient } from '@flotilla/client';
import { ownConditionTypes, passingConditionTypes } from './conditions.js';

export interface StatusWriterOptions {
  readonly pods: ResourceClient<Pod>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Backoff after a failed write. */
  readonly limits: BackoffLimits;
  /**
   * The UID of the pod's API object, which is the mirror pod's for a static pod. Undefined while
   * there is no object to write to.
   */
  apiUid(pod: Pod): string | undefined;
  /** Called with every status before it is sent. */
  onSet?(pod: Pod, before: PodStatus | undefined, wanted: PodStatus): void;
}

interface Entry {
  pod: Pod;
  /** The UID of the API object that the status is written to. */
  apiUid: string | undefined;
  wanted: PodStatus;
  /** Cached, like `unchanged`: admitting a pod reads the status of every other pod on the node. */
  wantedText: string;
  /** Whether the pod already had the wanted status before anything was sent. */
  unchanged: boolean;
  /** The status that the API has accepted, as JSON. */
  sent: string | undefined;
  /** The `resourceVersion` returned by the last write. */
  sentVersion: number;
  writing: Promise<void> | undefined;
  cancelRetry: Cancel | undefined;
  failures: number;
}

/**
 * Writes pod statuses to the API: only changes, only the latest, and one request at a time per pod.
 * Failed writes are retried until the pod is gone, so the status survives an API server outage.
 */
export class StatusWriter {
  readonly #options: StatusWriterOptions;
  readonly #entries = new Map<string, Entry>();
  #closed = false;

  constructor(options: StatusWriterOptions) {
    this.#options = options;
  }

  /**
   * Sets the desired status and writes it in the background.
   * @param pod as last seen in the API
   */
  set(pod: Pod, wanted: PodStatus): void {
    const uid = pod.metadata.uid ?? '';
    const apiUid = this.#options.apiUid(pod);
    this.#options.onSet?.(pod, this.#entries.get(uid)?.wanted ?? pod.status, wanted);
    const entry: Entry = this.#entries.get(uid) ?? {
      pod,
      apiUid,
      wanted,
      wantedText: '',
      unchanged: false,
      sent: undefined,
      sentVersion: 0,
      writing: undefined,
      cancelRetry: undefined,
      failures: 0,
    };
    entry.pod = pod;
    entry.wanted = wanted;
    if (entry.apiUid !== apiUid) entry.sent = undefined; // a new mirror pod has no status yet
    entry.apiUid = apiUid;
    entry.wantedText = jsonText(wanted);
    entry.unchanged = entry.sent === undefined && sameStatus(pod.status, wanted);
    this.#entries.set(uid, entry);
    this.#write(uid, entry);
  }

  /**
   * Returns the pod with its newest status: the API's, or the local one until the watch has caught
   * up. Computing the next status from it keeps transition times stable and preserves other
   * writers' changes.
   */
  withNewestStatus(pod: Pod): Pod {
    const entry = this.#entries.get(pod.metadata.uid ?? '');
    if (entry === undefined) return pod;
    if (this.#options.apiUid(pod) !== entry.apiUid)
      return pod.status?.startTime === undefined ? { ...pod, status: entry.wanted } : pod;
    const seen = isSent(entry) && Number(pod.metadata.resourceVersion) >= entry.sentVersion;
    return seen ? pod : { ...pod, status: entry.wanted };
  }

  /**
   * Makes one attempt to write a pending status.
   * @returns whether the API has the desired status
   */
  async flush(uid: string): Promise<boolean> {
    const entry = this.#entries.get(uid);
    if (entry === undefined) return true;
    this.#write(uid, entry);
    await entry.writing;
    return isSent(entry);
  }

  forget(uid: string): void {
    this.#entries.get(uid)?.cancelRetry?.();
    this.#entries.delete(uid);
  }

  /** Stops all writes, even if pod workers are still finishing a sync. */
  close(): void {
    this.#closed = true;
    for (const uid of [...this.#entries.keys()]) this.forget(uid);
  }

  #write(uid: string, entry: Entry): void {
    if (this.#closed || entry.writing !== undefined || entry.apiUid === undefined || isSent(entry)) return;
    entry.cancelRetry?.();
    entry.cancelRetry = undefined;
    entry.writing = this.#send(entry).then((again) => {
      entry.writing = undefined;
      if (this.#entries.get(uid) !== entry || isSent(entry)) return;
      if (again === 'now') this.#write(uid, entry);
      else entry.cancelRetry = this.#options.clock.after(this.#delayMs(entry), () => this.#write(uid, entry));
    });
  }

  #delayMs(entry: Entry): number {
    const { limits, random } = this.#options;
    return backoffMs(++entry.failures, limits, random);
  }

  async #send(entry: Entry): Promise<'now' | 'later'> {
    const { pod, apiUid: uid, wanted, wantedText } = entry;
    const { namespace, name = '' } = pod.metadata;
    try {
      // The UID keeps the patch from applying to a newer pod of the same name.
      const answer = await this.#options.pods.patchStatus(
        name,
        { metadata: { uid }, status: statusPatch(pod.status ?? {}, wanted) },
        { namespace },
      );
      entry.failures = 0;
      if (entry.apiUid !== uid) return 'now';
      entry.sent = wantedText;
      entry.sentVersion = Number(answer.metadata.resourceVersion);
      return 'now';
    } catch (error) {
      if (hasReason(error, 'NotFound') || hasReason(error, 'Conflict')) {
        entry.sent = wantedText; // deleted or replaced, so do not retry
        return 'now';
      }
      this.#options.log.warn({ err: error, pod: `${namespace}/${name}` }, 'failed to patch the status of a pod');
      return 'later';
    }
  }
}

function isSent(entry: Entry): boolean {
  return entry.sent === undefined ? entry.unchanged : entry.sent === entry.wantedText;
}

/**
 * Builds a strategic merge patch. Container statuses are replaced, and conditions merge by type.
 * Removed fields must be null, such as the reason and message of a condition that became True. IP
 * lists would merge too, so they are replaced; otherwise a pod would keep its IP from before a node
 * restart.
 */
export function statusPatch(old: PodStatus, wanted: PodStatus): Record<string, unknown> {
  const removed = Object.keys(old).filter((key) => !(key in wanted) && kubeletFields.has(key));
  const conditions = (wanted.conditions ?? []).map((condition) =>
    kubeletConditions.has(condition.type) ? { reason: null, message: null, ...condition } : condition,
  );
  const passed = (old.conditions ?? []).filter(
    ({ type }) => passing.has(type) && !conditions.some((condition) => condition.type === type),
  );
  const { podIPs, hostIPs } = wanted;
  const changedConditions = [...conditions, ...passed.map(({ type }) => ({ type, $patch: 'delete' }))];
  return {
    ...wanted,
    ...(changedConditions.length > 0 && { conditions: changedConditions }),
    ...(podIPs !== undefined && { podIPs: [...podIPs, { $patch: 'replace' }] }),
    ...(hostIPs !== undefined && { hostIPs: [...hostIPs, { $patch: 'replace' }] }),
    ...Object.fromEntries(removed.map((key) => [key, null])),
  };
}

const kubeletConditions = new Set<string>(ownConditionTypes);
const passing = new Set<string>(passingConditionTypes);
const kubeletFields = new Set([
  'reason',
  'message',
  'podIP',
  'podIPs',
  'hostIP',
  'hostIPs',
  'initContainerStatuses',
  'containerStatuses',
]);

function sameStatus(old: PodStatus | undefined, wanted: PodStatus): boolean {
  return old !== undefined && canonical({ ...old, qosClass: undefined }) === canonical({ ...wanted, qosClass: undefined });
}

/**
 * JSON with sorted keys and without null or empty-object fields, so that equivalent statuses
 * compare equal.
 */
function canonical(value: unknown): string {
  return jsonText(withoutEmpty(value));
}

function withoutEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmpty);
  if (!isRecord(value)) return value;
  const entries = Object.entries(value).filter(([, inner]) => inner !== undefined && inner !== null && !isEmptyObject(inner));
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, inner]) => [name, withoutEmpty(inner)]));
}

function isEmptyObject(value: unknown): boolean {
  return isRecord(value) && Object.keys(value).length === 0;
}
