import type { NodeAffinity } from '@flotilla/api';
import { volumeTimeoutMs } from './limits.js';
import { type LeastCandidates, leastCandidates } from './plugins/default-preemption/index.js';
import { type AffinityWeights, usualWeights } from './plugins/inter-pod-affinity/affinity-counts.js';
import { leastAllocated, type ScoringStrategy } from './plugins/node-resources-fit/scoring.js';
import { type SpreadDefaults, systemDefaults } from './plugins/pod-topology-spread/constraints.js';

/** The settings that a profile's `pluginConfig` can change. */
export interface PluginArgs {
  readonly scoring: ScoringStrategy;
  readonly volumeTimeoutMs: number;
  /** Node affinity that is added to every pod that this scheduler profile schedules. */
  readonly addedAffinity: NodeAffinity;
  readonly spreadDefaults: SpreadDefaults;
  readonly affinityWeights: AffinityWeights;
  readonly preemption: LeastCandidates;
}

export const defaultResources = [
  { name: 'cpu', weight: 1 },
  { name: 'memory', weight: 1 },
];

export const defaultArgs: PluginArgs = {
  scoring: leastAllocated(defaultResources),
  volumeTimeoutMs,
  addedAffinity: {},
  spreadDefaults: systemDefaults,
  affinityWeights: usualWeights,
  preemption: leastCandidates,
};
