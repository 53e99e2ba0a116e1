import type { PodInfo } from '@flotilla/scheduling';
import { podBackoff } from '../limits.js';

/** An unscheduled pod and the state of its scheduling attempts. */
export interface QueuedPod {
  info: PodInfo;
  /** When the pod was last queued. Among pods of equal priority, the earliest goes first. */
  queuedMs: number;
  /** When the pod first entered the active queue. Undefined while it has scheduling gates. */
  firstQueuedMs: number | undefined;
  attempts: number;
  /** Rejections and errors back off separately, so that a long-pending pod is retried promptly after one error. */
  rejections: number;
  consecutiveErrors: number;
  /**
   * The plugins that rejected the pod in the last attempt; empty if it failed for another reason.
   */
  rejectedBy: ReadonlySet<string>;
  /** Why the pod is gated (scheduling gates), if it is. */
  gate: string | undefined;
  backoffUntilMs: number;
}

export function queuedPod(info: PodInfo, nowMs: number): QueuedPod {
  return {
    info,
    queuedMs: nowMs,
    firstQueuedMs: undefined,
    attempts: 0,
    rejections: 0,
    consecutiveErrors: 0,
    rejectedBy: new Set(),
    gate: undefined,
    backoffUntilMs: 0,
  };
}

/** The backoff in milliseconds after this many failed scheduling attempts. It starts at 1 s and doubles up to 10 s. */
export function backoffAfter(attempts: number): number {
  return Math.min(podBackoff.maxMs, podBackoff.initialMs * 2 ** Math.min(30, Math.max(0, attempts - 1)));
}
