import type { ScenarioScript } from '../../harness/scenario.js';
import { autoscaling } from './autoscaling.js';
import { certificates } from './certificates.js';
import { cronJobScenarios } from './cronjob.js';
import { daemonSets } from './daemonset.js';
import { deployments } from './deployment.js';
import { disruptions } from './disruption.js';
import { jobScenarios } from './job.js';
import { nodeFailures } from './node-failures.js';
import { ownership } from './ownership.js';
import { replication } from './replication.js';
import { scheduling } from './scheduling.js';
import { serviceScenarios, topology } from './services.js';
import { statefulSets } from './statefulset.js';
import { volumeFailures } from './volume-failures.js';
import { volumes } from './volumes.js';

/** Scenarios that run one at a time, with only their own nodes in the cluster. */
export const exclusiveScenarios: ReadonlySet<string> = new Set(Object.keys({ ...scheduling, ...topology, ...nodeFailures }));

/** All scenarios, each in a namespace of its name. Most run concurrently. Add new ones here. */
export const scenarios: Readonly<Record<string, ScenarioScript>> = {
  ...scheduling,
  ...topology,
  ...nodeFailures,
  ...cronJobScenarios,
  ...deployments,
  ...statefulSets,
  ...daemonSets,
  ...jobScenarios,
  ...replication,
  ...serviceScenarios,
  ...disruptions,
  ...ownership,
  ...volumes,
  ...volumeFailures,
  ...certificates,
  ...autoscaling,
};
