import { decodeModel, type NodeAffinity, type TopologySpreadConstraint } from '@flotilla/api';
import { errorMessage, parseGoDuration } from '@flotilla/base';
import type { ConfigNode } from '@flotilla/config';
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

/** One argument of a plugin. */
interface Given {
  readonly args: ConfigNode;
  readonly name: string;
  readonly fail: (problem: string) => Error;
  /** Receives the paths of the unknown fields in API objects. */
  readonly unknown: string[];
}

type ReadArg = (given: Given, read: PluginArgs) => Partial<PluginArgs>;

/** The reader of each plugin argument, by `PLUGIN.NAME`. Add new arguments here. */
const readers: Readonly<Record<string, ReadArg>> = {
  'NodeResourcesFit.scoringStrategy': ({ args, name, fail }) => ({ scoring: readStrategy(args.section(name), fail) }),
  'NodeResourcesFit.ignoredResources': ({ args, name, fail }, { ignoredResources }) => {
    const names = args.texts(name);
    if (names.includes('')) throw fail('ignoredResources of NodeResourcesFit: want a list of resource names');
    return { ignoredResources: { ...ignoredResources, names } };
  },
  'NodeResourcesFit.ignoredResourceGroups': ({ args, name, fail }, { ignoredResources }) => {
    const groups = args.texts(name);
    if (groups.some((group) => group === '' || group.includes('/')))
      throw fail('ignoredResourceGroups of NodeResourcesFit: want a list of domains such as example.com');
    return { ignoredResources: { ...ignoredResources, groups } };
  },
  'NodeResourcesBalancedAllocation.resources': ({ args, name, fail }) => {
    const names = args.nodes(name).map((resource) => readResource(resource).name);
    if (new Set(names).size < names.length)
      throw fail('resources of NodeResourcesBalancedAllocation: want a list of entries with distinct names');
    return names.length === 0 ? {} : { balancedResources: names };
  },
  'VolumeBinding.bindTimeoutSeconds': (given) => ({ volumeTimeoutMs: readInteger(given) * 1_000 }),
  // The allocator counts steps, and its default budget stands for the default timeout of 10 s.
  'DynamicResources.filterTimeout': (given, { devices }) => {
    const timeoutMs = readDuration(given, 0) || Number.POSITIVE_INFINITY;
    return { devices: { ...devices, stepsMax: (timeoutMs / 10_000) * defaultArgs.devices.stepsMax } };
  },
  'DynamicResources.bindingTimeout': (given, { devices }) => ({
    devices: { ...devices, bindingTimeoutMs: readDuration(given, 1) },
  }),
  'NodeAffinity.addedAffinity': ({ args, name, unknown }) => ({
    addedAffinity: readModel('NodeAffinity', args, name, args.raw(name), unknown) as NodeAffinity,
  }),
  'PodTopologySpread.defaultConstraints': ({ args, name, fail, unknown }, { spreadDefaults }) => {
    const constraints = args
      .list(name)
      .map((item, i) => readModel('TopologySpreadConstraint', args, `${name}[${i}]`, item, unknown) as TopologySpreadConstraint);
    if (constraints.length === 0) return {};
    if (constraints.some(({ maxSkew }) => !maxSkew))
      throw fail('each of defaultConstraints of PodTopologySpread needs a maxSkew');
    if (constraints.some(({ labelSelector }) => labelSelector !== undefined))
      throw fail(
        "defaultConstraints of PodTopologySpread must not set labelSelector, which is derived from the pod's Services and controller",
      );
    return { spreadDefaults: { ...spreadDefaults, constraints } };
  },
  'PodTopologySpread.defaultingType': ({ args, name }, { spreadDefaults }) => ({
    spreadDefaults: { ...spreadDefaults, system: args.isZero(name) || args.oneOf(name, ['System', 'List']) === 'System' },
  }),
  'InterPodAffinity.hardPodAffinityWeight': (given, { affinityWeights }) => ({
    affinityWeights: { ...affinityWeights, hardPodAffinityWeight: readInteger(given) },
  }),
  'InterPodAffinity.ignorePreferredTermsOfExistingPods': ({ args, name }, { affinityWeights }) => ({
    affinityWeights: { ...affinityWeights, ignorePreferredTermsOfExistingPods: args.flag(name) === true },
  }),
  'DefaultPreemption.minCandidateNodesAbsolute': (given, { preemption }) => ({
    preemption: { ...preemption, absolute: readInteger(given) },
  }),
  'DefaultPreemption.minCandidateNodesPercentage': (given, { preemption }) => ({
    preemption: { ...preemption, percent: readInteger(given) },
  }),
};

/** The supported plugin arguments, as `PLUGIN.NAME`. */
export const supportedPluginArgs: readonly string[] = Object.keys(readers);

/**
 * Reads the `pluginConfig` of a profile.
 * @param unknown receives the paths of the unknown fields that the entries' `end` cannot report
 * @throws ConfigError for an unsupported argument
 */
export function readPluginArgs(entries: readonly ConfigNode[], schedulerName: string, unknown: string[]): PluginArgs {
  const fail = (problem: string) => new ConfigError(`--config: profile ${JSON.stringify(schedulerName)}: ${problem}`);
  let read = defaultArgs;
  for (const entry of entries) {
    const plugin = entry.text('name') ?? '';
    const args = entry.section('args');
    for (const name of args.names()) {
      if (!args.has(name) || name === 'apiVersion' || name === 'kind') continue;
      const change = readers[`${plugin}.${name}`];
      if (change === undefined) throw fail(`${name} of ${plugin} is not supported`);
      read = { ...read, ...change({ args, name, fail, unknown }, read) };
    }
  }
  const { constraints, system } = read.spreadDefaults;
  if (system && constraints !== systemDefaults.constraints)
    throw fail('defaultConstraints of PodTopologySpread require defaultingType List');
  // `List` without constraints disables default spreading.
  if (!system && constraints === systemDefaults.constraints) return { ...read, spreadDefaults: { constraints: [], system } };
  return read;
}

function readInteger({ args, name }: Given): number {
  return Number(args.integer(name));
}

function readDuration({ args, name, fail }: Given, secondsMin: number): number {
  let durationMs: number;
  try {
    durationMs = parseGoDuration(String(args.raw(name)));
  } catch (error) {
    throw fail(`${name} of DynamicResources: ${errorMessage(error)}`);
  }
  if (durationMs < secondsMin * 1_000) throw fail(`${name} of DynamicResources: want at least ${secondsMin}s`);
  return durationMs;
}

/** Decodes a part of an API object, which is at `path` in `args`. */
function readModel(model: string, args: ConfigNode, path: string, input: unknown, unknown: string[]): unknown {
  try {
    const { value, unknownFields } = decodeModel(model, input);
    unknown.push(...unknownFields.map((field) => args.pathOf(`${path}.${field}`)));
    return value;
  } catch (error) {
    throw args.problem(`${path}: ${errorMessage(error)}`);
  }
}

function readResource(resource: ConfigNode): { readonly name: string; readonly weight: number } {
  return { name: resource.requiredText('name'), weight: resource.integer('weight') || 1 };
}

function readStrategy(strategy: ConfigNode, fail: Given['fail']): ScoringStrategy {
  const type = strategy.text('type') ?? 'LeastAllocated';
  const resources = strategy.nodes('resources').map(readResource);
  const weighted = resources.length === 0 ? defaultResources : resources;
  const points = strategy.section('requestedToCapacityRatio').nodes('shape');
  const shape = points.map((point) => ({ utilization: point.integer('utilization') ?? 0, score: point.number('score') ?? 0 }));
  if (type === 'LeastAllocated') return leastAllocated(weighted);
  if (type === 'MostAllocated') return mostAllocated(weighted);
  if (type !== 'RequestedToCapacityRatio') throw fail(`unknown scoringStrategy ${JSON.stringify(type)}`);

  const isAscending = shape.every(({ utilization }, i) => i === 0 || utilization > (shape[i - 1]?.utilization ?? 0));
  if (shape.length === 0 || !isAscending)
    throw fail('requestedToCapacityRatio.shape: want points in ascending order of utilization');
  if (shape.some(({ score }) => score < 0 || score > 10)) throw fail('requestedToCapacityRatio.shape: want scores from 0 to 10');
  return requestedToCapacityRatio(weighted, shape);
}
