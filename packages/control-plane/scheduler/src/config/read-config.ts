import { defaultTiming, type QueueTiming } from '../limits.js';
import { type ExtenderConfig, readExtenders } from './extenders.js';
import { rangeProblems } from './ranges.js';

/** The scheduling settings of a `KubeSchedulerConfiguration`. Its other fields set flags: see `flag-table.ts`. */
export interface SchedulerConfig {
  readonly profiles: readonly ProfileConfig[];
  readonly extenders?: readonly ExtenderConfig[];
  readonly timing?: QueueTiming;
}

export interface ProfileConfig {
  readonly schedulerName: string;
  /** The search stops once this percentage of nodes is feasible. If unset, it depends on the size of the cluster. */
  readonly percentageOfNodesToScore?: number;
  /** The enabled and disabled plugins, by extension point name. `multiPoint` applies to all extension points. */
  readonly plugins: Readonly<Record<string, PluginSet>>;
  /** Plugin arguments, by plugin name. */
  readonly args: ReadonlyMap<string, Readonly<Record<string, unknown>>>;
}

export interface PluginSet {
  readonly enabled?: readonly { readonly name: string; readonly weight?: number }[];
  readonly disabled?: readonly { readonly name: string }[];
}

interface GivenProfile {
  readonly schedulerName?: string;
  readonly percentageOfNodesToScore?: number;
  readonly plugins?: Readonly<Record<string, PluginSet>>;
  readonly pluginConfig?: readonly { readonly name?: string; readonly args?: Readonly<Record<string, unknown>> }[];
}

interface GivenConfig {
  readonly profiles?: readonly GivenProfile[];
  readonly percentageOfNodesToScore?: number | null;
  readonly podInitialBackoffSeconds?: number | null;
  readonly podMaxBackoffSeconds?: number | null;
}

export const defaultSchedulerName = 'default-scheduler';
export const configKind = 'KubeSchedulerConfiguration';
export const apiVersion = 'kubescheduler.config.k8s.io/v1';

/** A configuration with only the default profile. */
export const defaultConfig: SchedulerConfig = {
  profiles: [{ schedulerName: defaultSchedulerName, plugins: {}, args: new Map() }],
};

/**
 * Reads the scheduling profiles from the `--config` file. A file without `kind` holds only flags and yields
 * the default profile.
 * @throws ConfigError naming the file and the problem
 */
export async function readSchedulerConfig(file: string | undefined): Promise<SchedulerConfig> {
  if (file === undefined) return defaultConfig;
  const { readConfigFile } = await import('@flotilla/config'); // loaded lazily: most schedulers have no config file
  const document = readConfigFile(file, { label: '--config', mayBeEmpty: true });
  if (!document.has('kind')) return defaultConfig;
  const extenders = readExtenders(document.ofKind(configKind, [apiVersion]));

  // The other fields are validated where they are used.
  const given: GivenConfig = document.value;
  const listed: readonly GivenProfile[] = given.profiles?.length ? withoutNulls(given.profiles) : [{}];
  const sharedPercentage = given.percentageOfNodesToScore ?? 0;
  const profiles = listed.map((profile): ProfileConfig => {
    const { schedulerName = defaultSchedulerName, plugins = {}, pluginConfig = [] } = profile;
    const { percentageOfNodesToScore = sharedPercentage } = profile;
    return {
      schedulerName,
      plugins,
      args: new Map(pluginConfig.map(({ name = '', args = {} }) => [name, args])),
      ...(percentageOfNodesToScore > 0 && { percentageOfNodesToScore }),
    };
  });
  const names = profiles.map(({ schedulerName }) => schedulerName);
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice !== undefined) throw document.problem(`two profiles have the schedulerName ${JSON.stringify(twice)}`);

  const timing = timingOf(given);
  const problems = [...rangeProblems(given)];
  if (timing.maxBackoffMs < timing.initialBackoffMs) problems.push('podMaxBackoffSeconds is less than podInitialBackoffSeconds');
  if (problems.length > 0) throw document.problem(problems.join('; '));
  return { profiles, extenders, timing };
}

function timingOf({ podInitialBackoffSeconds: initial, podMaxBackoffSeconds: max }: GivenConfig): QueueTiming {
  return {
    ...defaultTiming,
    ...(Number(initial) >= 1 && { initialBackoffMs: Number(initial) * 1_000 }),
    ...(Number(max) >= 1 && { maxBackoffMs: Number(max) * 1_000 }),
  };
}

/** Drops null fields, such as YAML keys without a value, so that their defaults apply. */
function withoutNulls(profiles: readonly GivenProfile[]): readonly GivenProfile[] {
  return JSON.parse(JSON.stringify(profiles, (_key, value: unknown) => value ?? undefined));
}
