import type { NodeAffinity, TopologySpreadConstraint } from '@flotilla/api';
import { errorMessage, parseGoDuration } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import {
  defaultArgs,
  defaultResources,
  leastAllocated,
  mostAllocated,
  type PluginArgs,
  requestedToCapacityRatio,
  type ScoringStrategy,
  systemDefaults,
} from '@flotilla/scheduling';
import type { ProfileConfig } from './read-config.js';

interface GivenStrategy {
  readonly type?: string;
  readonly resources?: readonly { readonly name: string; readonly weight?: number }[];
  readonly requestedToCapacityRatio?: { readonly shape?: readonly { readonly utilization?: number; readonly score?: number }[] };
}

type ReadArg = (value: unknown, read: PluginArgs, fail: (problem: string) => Error) => Partial<PluginArgs>;

/** The reader of each plugin argument, by `PLUGIN.NAME`. Add new arguments here. */
const readers: Readonly<Record<string, ReadArg>> = {
  'NodeResourcesFit.scoringStrategy': (value, _read, fail) => ({ scoring: readStrategy(value as GivenStrategy, fail) }),
  'NodeResourcesFit.ignoredResources': (value, { ignoredResources }, fail) => {
    if (!isNameList(value)) throw fail('ignoredResources of NodeResourcesFit: want a list of resource names');
    return { ignoredResources: { ...ignoredResources, names: value } };
  },
  'NodeResourcesFit.ignoredResourceGroups': (value, { ignoredResources }, fail) => {
    if (!isNameList(value) || value.some((group) => group.includes('/')))
      throw fail('ignoredResourceGroups of NodeResourcesFit: want a list of domains such as example.com');
    return { ignoredResources: { ...ignoredResources, groups: value } };
  },
  'NodeResourcesBalancedAllocation.resources': (value, _read, fail) => {
    const names: unknown = Array.isArray(value) && value.map((resource) => resource?.name);
    if (!isNameList(names) || new Set(names).size < names.length)
      throw fail('resources of NodeResourcesBalancedAllocation: want a list of entries with distinct names');
    return names.length === 0 ? {} : { balancedResources: names };
  },
  'VolumeBinding.bindTimeoutSeconds': (value) => ({ volumeTimeoutMs: Number(value) * 1_000 }),
  // The allocator counts steps, and its default budget stands for the default timeout of 10 s.
  'DynamicResources.filterTimeout': (value, { devices }, fail) => {
    const timeoutMs = readDuration('filterTimeout', value, 0, fail) || Number.POSITIVE_INFINITY;
    return { devices: { ...devices, stepsMax: (timeoutMs / 10_000) * defaultArgs.devices.stepsMax } };
  },
  'DynamicResources.bindingTimeout': (value, { devices }, fail) => ({
    devices: { ...devices, bindingTimeoutMs: readDuration('bindingTimeout', value, 1, fail) },
  }),
  'NodeAffinity.addedAffinity': (value) => ({ addedAffinity: value as NodeAffinity }),
  'PodTopologySpread.defaultConstraints': (value, { spreadDefaults }, fail) => {
    const constraints = value as readonly TopologySpreadConstraint[];
    if (constraints.length === 0) return {};
    if (constraints.some(({ labelSelector }) => labelSelector !== undefined))
      throw fail(
        "defaultConstraints of PodTopologySpread must not set labelSelector, which is derived from the pod's Services and controller",
      );
    return { spreadDefaults: { ...spreadDefaults, constraints } };
  },
  'PodTopologySpread.defaultingType': (value, { spreadDefaults }) => ({
    spreadDefaults: { ...spreadDefaults, system: value !== 'List' },
  }),
  'InterPodAffinity.hardPodAffinityWeight': (value, { affinityWeights }) => ({
    affinityWeights: { ...affinityWeights, hardPodAffinityWeight: Number(value) },
  }),
  'InterPodAffinity.ignorePreferredTermsOfExistingPods': (value, { affinityWeights }) => ({
    affinityWeights: { ...affinityWeights, ignorePreferredTermsOfExistingPods: value === true },
  }),
  'DefaultPreemption.minCandidateNodesAbsolute': (value, { preemption }) => ({
    preemption: { ...preemption, absolute: Number(value) },
  }),
  'DefaultPreemption.minCandidateNodesPercentage': (value, { preemption }) => ({
    preemption: { ...preemption, percent: Number(value) },
  }),
};

/** The supported plugin arguments, as `PLUGIN.NAME`. */
export const supportedPluginArgs: readonly string[] = Object.keys(readers);

/** @throws ConfigError for an unsupported argument */
export function readPluginArgs({ schedulerName, args }: ProfileConfig): PluginArgs {
  const fail = (problem: string) => new ConfigError(`--config: profile ${JSON.stringify(schedulerName)}: ${problem}`);
  let read = defaultArgs;
  for (const [plugin, { apiVersion: _version, kind: _kind, ...given }] of args) {
    for (const [name, value] of Object.entries(given)) {
      const change = readers[`${plugin}.${name}`];
      if (change === undefined) throw fail(`${name} of ${plugin} is not supported`);
      read = { ...read, ...change(value, read, fail) };
    }
  }
  const { constraints, system } = read.spreadDefaults;
  if (system && constraints !== systemDefaults.constraints)
    throw fail('defaultConstraints of PodTopologySpread require defaultingType List');
  // `List` without constraints disables default spreading.
  if (!system && constraints === systemDefaults.constraints) return { ...read, spreadDefaults: { constraints: [], system } };
  return read;
}

function readDuration(name: string, value: unknown, secondsMin: number, fail: (problem: string) => Error): number {
  let durationMs: number;
  try {
    durationMs = parseGoDuration(String(value));
  } catch (error) {
    throw fail(`${name} of DynamicResources: ${errorMessage(error)}`);
  }
  if (durationMs < secondsMin * 1_000) throw fail(`${name} of DynamicResources: want at least ${secondsMin}s`);
  return durationMs;
}

function isNameList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((name) => typeof name === 'string' && name !== '');
}

function readStrategy(
  { type = 'LeastAllocated', resources = [], requestedToCapacityRatio: ratio }: GivenStrategy,
  fail: (problem: string) => Error,
): ScoringStrategy {
  const weighted =
    resources.length === 0 ? defaultResources : resources.map(({ name, weight }) => ({ name, weight: weight || 1 }));
  if (type === 'LeastAllocated') return leastAllocated(weighted);
  if (type === 'MostAllocated') return mostAllocated(weighted);
  if (type !== 'RequestedToCapacityRatio') throw fail(`unknown scoringStrategy ${JSON.stringify(type)}`);
  const shape = (ratio?.shape ?? []).map(({ utilization = 0, score = 0 }) => ({ utilization, score }));
  const isAscending = shape.every(({ utilization }, i) => i === 0 || utilization > (shape[i - 1]?.utilization ?? 0));
  if (shape.length === 0 || !isAscending)
    throw fail('requestedToCapacityRatio.shape: want points in ascending order of utilization');
  if (shape.some(({ score }) => score < 0 || score > 10)) throw fail('requestedToCapacityRatio.shape: want scores from 0 to 10');
  return requestedToCapacityRatio(weighted, shape);
}
