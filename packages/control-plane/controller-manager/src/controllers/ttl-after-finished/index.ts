import { type Job, resourceTypes } from '@flotilla/api';
import { splitKey } from '@flotilla/client';
import { done, matching } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { endOfJob } from '../../shared/job-end.js';
import { unlessGone } from '../../shared/not-found.js';

const name = 'ttl-after-finished-controller';

/**
 * The time until a finished Job's TTL expires. Undefined if the Job is unfinished, has no finish
 * time or TTL, or is being deleted.
 */
function msLeft(job: Job, nowMs: number): number | undefined {
  const { metadata, spec } = job;
  const endMs = Date.parse(endOfJob(job)?.lastTransitionTime ?? '');
  if (spec.ttlSecondsAfterFinished === undefined || Number.isNaN(endMs) || metadata.deletionTimestamp !== undefined)
    return undefined;
  return Math.max(0, endMs + spec.ttlSecondsAfterFinished * 1_000 - nowMs);
}

/** Deletes finished Jobs, with their pods, when their `ttlSecondsAfterFinished` expires. */
export const ttlAfterFinishedController: Controller = {
  name,
  alias: 'ttl-after-finished',
  start({ informers, clock, newController }) {
    const jobs = informers.informer(resourceTypes.jobs);

    const reconcile = async (key: string, signal: AbortSignal) => {
      const cached = jobs.get(key);
      const isExpired = cached !== undefined && msLeft(cached, clock.wallMs()) === 0;
      // An expiry is confirmed with a live read, because the TTL may have been changed.
      const { name: jobName, ...scope } = splitKey(key);
      const job = isExpired ? await unlessGone(jobs.resource.get(jobName, { ...scope, signal })) : cached;
      const left = job === undefined ? undefined : msLeft(job, clock.wallMs());
      if (job === undefined || left === undefined) return done;
      if (left > 0) return { requeueAfterMs: left };
      const { namespace, uid, resourceVersion } = job.metadata;
      const preconditions = { uid, resourceVersion };
      await unlessGone(
        jobs.resource.delete(job.metadata.name, { namespace, propagationPolicy: 'Foreground', preconditions, signal }),
      );
      return done;
    };
    return newController(name, { workers: 5 })
      .for(
        jobs,
        matching((job) => msLeft(job, clock.wallMs()) !== undefined),
      )
      .complete(reconcile);
  },
};
