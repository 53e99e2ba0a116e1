import {
  type ComponentConfig,
  clientConnectionFields,
  controlPlaneFlagRules,
  type FlagTable,
  ignoredFlags,
  leaderElectionFields,
  rejectedFlags,
} from '@flotilla/process';
import { apiVersion } from './config/read-config.js';

/** The flags of kube-scheduler that the scheduler does not implement. */
export const flagTable: FlagTable = [
  ...controlPlaneFlagRules,
  ignoredFlags('the retry interval of unschedulable pods is fixed', 'pod-max-in-unschedulable-pods-duration'),
  rejectedFlags('the configuration cannot be written to a file; see --help for the defaults', 'write-config-to'),
];

const fixedBackoff = { ignored: 'the backoff of unschedulable pods is fixed' };

export const componentConfig: ComponentConfig = {
  apiVersion,
  fields: {
    ...clientConnectionFields,
    ...leaderElectionFields,
    enableProfiling: 'profiling',
    enableContentionProfiling: 'contention-profiling',
    profiles: { readByDaemon: true },
    extenders: { readByDaemon: true },
    parallelism: { ignored: 'nodes are filtered and scored on one thread' },
    percentageOfNodesToScore: { readByDaemon: true },
    podInitialBackoffSeconds: fixedBackoff,
    podMaxBackoffSeconds: fixedBackoff,
    delayCacheUntilActive: { ignored: 'caches are always filled only after winning the election' },
  },
};
