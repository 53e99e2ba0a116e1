import type { PodScenarioScript } from '../pod-scenario.js';
import { beginnings } from './beginnings.js';
import { changes } from './changes.js';
import { containerEnvironment } from './container-environment.js';
import { deletions } from './deletions.js';
import { endings } from './endings.js';
import { initContainers } from './init-containers.js';
import { inside } from './inside.js';
import { logs } from './logs.js';
import { probes } from './probes.js';
import { staticPods } from './static-pods.js';
import { volumes } from './volumes.js';

/**
 * All kubelet scenarios. They run concurrently, each in a namespace of its name. Add new ones here.
 */
export const podScenarios: Readonly<Record<string, PodScenarioScript>> = {
  ...endings,
  ...beginnings,
  ...initContainers,
  ...probes,
  ...volumes,
  ...changes,
  ...logs,
  ...containerEnvironment,
  ...inside,
  ...deletions,
  ...staticPods,
};
