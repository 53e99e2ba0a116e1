import { hasReason, ignoreNotFound, type Job, type Persisted, podIsTerminal } from '@flotilla/api';
import { NotYet, ProgressDeadline, retry, waitFor } from '@flotilla/base';
import { isTransientError } from '@flotilla/client';
import { applyTarget } from '@flotilla/cluster';
import { kindOf, type Named, nameIn } from '../objects.js';
import type { Step } from '../plan/step.js';
import { readLive, type Session } from '../session.js';
import { NotReadyError } from '../wait/problems.js';
import { conditionOf, jobState } from '../wait/readiness.js';
import { waitUntilReady } from '../wait/wait.js';

const attemptsMax = 20;
const retryDelayMs = 500;
const pollMs = 100;

/** Repeats an idempotent request, so that a release outlasts a short outage of the API. */
export function repeating<T>({ client, signal }: Session, request: () => Promise<T>): Promise<T> {
  return retry(
    request,
    (error, failures) => (failures < attemptsMax && isRetryable(error) ? retryDelayMs : undefined),
    client.clock,
    signal,
  );
}

export async function write(session: Session, step: Step): Promise<Persisted> {
  const { client, signal } = session;
  const { after } = await repeating(session, () => applyTarget(client, step, { keepsReplicas: step.keepsReplicas, signal }));

  if (kindOf(step) === 'CustomResourceDefinition.apiextensions.k8s.io')
    await waitForObject(session, step, 'to be established', (live) => conditionOf(live, 'Established') !== undefined);
  return after;
}

/**
 * Updates a Job that has ended. If its time to live has deleted it, it is not created, because that would run it again.
 * @returns whether it still existed
 */
export async function updateEndedJob(session: Session, step: Step): Promise<boolean> {
  const { client, signal } = session;
  const update = () => applyTarget(client, step, { onlyUpdates: true, signal }).catch(ignoreNotFound);
  return (await repeating(session, update)) !== undefined;
}

function isRetryable(error: unknown): boolean {
  // A new namespace gets its ServiceAccount a moment later, and only the message says that a pod was rejected for that.
  const lacksAccount = hasReason(error, 'Forbidden') && /serviceaccount "default" not found/.test(error.message);
  return lacksAccount || isTransientError(error) || hasReason(error, 'Conflict', 'NotFound');
}

/**
 * Waits for a Job that an earlier release left unfinished.
 * @returns whether it has to run again
 * @throws NotReadyError if its pods still work at the timeout, or if it is unchanged and fails now
 */
export async function finishEarlierRun(session: Session, step: Step, live: Persisted, hasChanges: boolean): Promise<boolean> {
  const isRunning = jobState(live as Job) === 'running' && live.metadata.deletionTimestamp === undefined; // the step is a Job's
  if (!isRunning) return true;

  session.print(`${nameIn(session.home, step)}: waiting for the run that an earlier release started`);
  try {
    await waitUntilReady(session, [{ ...step, stored: live, hasNewPods: false }], false);
    return step.action === 'replace';
  } catch (error) {
    if (!(error instanceof NotReadyError)) throw error;

    const isUnchanged = step.action === 'await' && !hasChanges;
    if (!hasRunEnded(error) || isUnchanged) throw error;
    return true;
  }
}

/** Whether the Job has failed, or was judged to fail before the timeout and has no running container. */
function hasRunEnded({ observation, isTimeout }: NotReadyError): boolean {
  const pods = observation?.pods?.filter((pod) => !podIsTerminal(pod));
  const statuses = pods?.flatMap(({ status }) => [
    ...(status?.initContainerStatuses ?? []),
    ...(status?.containerStatuses ?? []),
  ]);
  const isIdle = statuses?.every(({ state }) => state?.running === undefined) === true;
  return observation?.readiness.state === 'failed' || (isIdle && !isTimeout);
}

/** Deletes a Job, and waits until it and its pods are gone. */
export async function deleteJob(session: Session, step: Step, { metadata: { uid } }: Persisted): Promise<void> {
  const { client, signal } = session;
  const options = { namespace: step.namespace, propagationPolicy: 'Foreground', preconditions: { uid }, signal } as const;
  await client.resource(step.type).delete(step.name, options).catch(ignoreNotFound);
  await waitForObject(session, step, 'and its pods to be deleted', (live) => live?.metadata.uid !== uid);
}

export async function waitForObject(
  session: Session,
  step: Named,
  what: string,
  isDone: (live: Persisted | undefined) => boolean,
): Promise<void> {
  const { clock } = session.client;
  await waitFor(`${nameIn(session.home, step)} ${what}`, async () => isDone(await readLive(session, step)) || new NotYet(), {
    clock,
    signal: session.signal,
    delayMs: pollMs,
    deadline: new ProgressDeadline(clock, session.timeoutMs, session.timeoutMs),
    isRetried: isTransientError,
  });
}
