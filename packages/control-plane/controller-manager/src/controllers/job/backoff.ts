import type { Persisted, Pod } from '@flotilla/api';
import { earlierFailures, podFinishTimeMs } from './job-pods.js';
import type { JobView } from './view.js';

/** The record of a Job's pod failures since its last pod success, which determines the backoff. */
export interface Failures {
  readonly count: number;
  readonly lastMs: number;
}

const firstMs = 10_000;
const longestMs = 10 * 60_000;
const none: Failures = { count: 0, lastMs: 0 };

/** Updates a Job's failure record with the newly finished pods. A success resets it. */
export function withNewFailures(before: Failures = none, { newlySucceeded, newlyFailed }: JobView): Failures {
  const lastSuccessMs = Math.max(-Infinity, ...newlySucceeded.map(podFinishTimeMs));
  const failures = newlyFailed.map(podFinishTimeMs).filter((ms) => ms > lastSuccessMs);
  const { count, lastMs } = newlySucceeded.length > 0 ? none : before;
  return { count: count + failures.length, lastMs: Math.max(lastMs, ...failures) };
}

/** The remaining backoff before the next pod: 10 s after the first failure, then doubling. */
export function msUntilRetry({ count, lastMs }: Failures, nowMs: number): number {
  if (count === 0) return 0;
  return Math.max(0, lastMs + Math.min(longestMs, firstMs * 2 ** Math.min(count - 1, 30)) - nowMs);
}

/** The remaining backoff of one index, from the failure counts on its last failed pod. */
export function msUntilIndexRetry(predecessor: Persisted<Pod> | undefined, nowMs: number): number {
  if (predecessor === undefined) return 0;
  const { counted, ignored } = earlierFailures(predecessor);
  return msUntilRetry({ count: counted + ignored + 1, lastMs: podFinishTimeMs(predecessor) }, nowMs);
}
