import { hasReason, type KubernetesObject, type Persisted } from '@flotilla/api';
import { backoffMs, DeadlineError, sleep, withDeadline } from '@flotilla/base';
import { ConnectionError, type ResourceClient } from '@flotilla/client';
import { controllerOf } from '@flotilla/controller-kit';

const retry = { baseMs: 100, maxMs: 2_000 };
/**
 * A create that hangs for this long is retried on another connection. The limit then doubles,
 * because the cause may be slow admission: an unreachable webhook alone takes 10 s by default.
 */
const firstAttemptMs = 10_000;
const longestAttemptMs = 80_000;
/** After this long, a Timeout response is final, so that one object cannot occupy a worker forever. */
const timeoutRetriesMs = 2 * 60_000;

/**
 * Creates an object that has a name and a controller. While the outcome is unknown, retries under
 * the same name: AlreadyExists with the same controller UID then means that an earlier attempt
 * succeeded.
 *
 * The signal stops retries, but does not abort a request in flight: a leader that steps down must
 * finish its creates before the next leader lists, or there would be a surplus object.
 * @param seen whether the object has been observed, so that a retry could only recreate it
 * @returns undefined if no response arrived but the object was observed
 * @throws StatusError from the server; the signal's reason
 */
export async function createOnce<T extends KubernetesObject>(
  resource: ResourceClient<T>,
  object: T,
  signal: AbortSignal,
  seen: () => boolean = () => false,
): Promise<Persisted<T> | undefined> {
  const { clock, random } = resource.client;
  const startMs = clock.monotonicMs();
  let attemptMs = firstAttemptMs;

  for (let failures = 0; ;) {
    signal.throwIfAborted();
    const isRetry = failures > 0;
    try {
      return await withDeadline(clock, attemptMs, undefined, (limited) =>
        resource.create(object, { signal: limited }).catch((error: unknown) => {
          if (isRetry && hasReason(error, 'AlreadyExists')) return ours(resource, object, error, limited);
          throw error;
        }),
      );
    } catch (error) {
      // Keep trying if a retry gets 503 or 429, because the earlier create request may still have succeeded.
      if (!isOutcomeUnknown(error) && !(isRetry && hasReason(error, 'ServiceUnavailable', 'TooManyRequests'))) throw error;
      if (hasReason(error, 'Timeout') && clock.monotonicMs() - startMs > timeoutRetriesMs) throw error;

      if (error instanceof DeadlineError) attemptMs = Math.min(2 * attemptMs, longestAttemptMs);
      failures++;
      await sleep(clock, backoffMs(failures, retry, random), signal);
      if (seen()) return undefined;
    }
  }
}

/**
 * Whether the write may have succeeded despite this error. That includes a Timeout response, after which the
 * store may still commit the write, such as during an election.
 */
function isOutcomeUnknown(error: unknown): boolean {
  return error instanceof ConnectionError || error instanceof DeadlineError || hasReason(error, 'Timeout');
}

async function ours<T extends KubernetesObject>(
  resource: ResourceClient<T>,
  object: T,
  error: unknown,
  signal: AbortSignal,
): Promise<Persisted<T>> {
  const { name = '', namespace } = object.metadata;
  // List by name instead of using get, because the Job, DaemonSet and ReplicaSet controllers' roles do not allow getting pods.
  const { items } = await resource.list({ namespace, fieldSelector: `metadata.name=${name}`, signal });
  const [existing] = items;
  if (existing === undefined || controllerOf(existing)?.uid !== controllerOf(object)?.uid) throw error;
  return existing;
}
