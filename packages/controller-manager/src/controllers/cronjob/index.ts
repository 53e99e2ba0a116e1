import { resourceTypes } from '@flotilla/api';
import type { Controller } from '../../controller.js';
import { reconcile } from './reconcile.js';

const name = 'cronjob-controller';
const workers = 5;

/** Creates the Jobs of CronJobs on schedule. */
export const cronJobController: Controller = {
  name,
  alias: 'cronjob',
  start({ informers, clock, recorder, newController }) {
    const cronJobs = informers.informer(resourceTypes.cronJobs);
    const jobs = informers.informer(resourceTypes.jobs);
    const deps = { cronJobs, jobs, written: new Map<string, string>(), recorder: recorder(name), clock };
    return newController(name, { workers })
      .for(cronJobs)
      .owns(jobs)
      .complete((key, signal) => reconcile(key, deps, signal));
  },
};
