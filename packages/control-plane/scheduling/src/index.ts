// The parts of the scheduler that `flotilla why` also runs: the cache, the framework and the plugins.

export { Cache } from './cache/cache.js';
export type { NodeInfo } from './cache/node-info.js';
export { type PodInfo, podInfo } from './cache/pod-info.js';
export { type Snapshot, withNode } from './cache/snapshot.js';
export { defaultSelector } from './default-selector.js';
export { ClusterDevices } from './devices/cluster-devices.js';
export type { ClusterEvent } from './framework/cluster-event.js';
export { CycleState } from './framework/cycle-state.js';
export { FitError, fitMessage, noNodesMessage } from './framework/fit-error.js';
export { Framework } from './framework/framework.js';
export {
  type FilterSimulation,
  type NamedRejection,
  type Plugin,
  type PostFilterResult,
  type ProfilePlugin,
  slowPreBindKey,
} from './framework/plugin.js';
export { openInformers } from './informers.js';
export { defaultArgs, defaultResources, type PluginArgs } from './plugin-args.js';
export type { WriteBinding } from './plugins/default-binder/index.js';
export type { Candidate } from './plugins/default-preemption/candidate.js';
export { candidateReview, type Evict } from './plugins/default-preemption/index.js';
export { isExtendedResource } from './plugins/node-resources-fit/index.js';
export {
  leastAllocated,
  mostAllocated,
  requestedToCapacityRatio,
  type ScoringStrategy,
} from './plugins/node-resources-fit/scoring.js';
export { systemDefaults } from './plugins/pod-topology-spread/constraints.js';
export { type DefaultSelector, hasHardSpread } from './plugins/pod-topology-spread/index.js';
export { defaultProfile, type ProfileDeps } from './profile.js';
export { apiStorage } from './storage/api-storage.js';
