import { resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { keepsLegacy } from '@flotilla/controller-kit';
import { ConfigError } from '@flotilla/process';

/** The range of each numeric setting, by the end of its path. The first match applies. */
const ranges: readonly (readonly [path: RegExp, min: number, max?: number])[] = [
  [/(percentageOfNodesToScore|hardPodAffinityWeight|minCandidateNodesPercentage|utilization)$/, 0, 100],
  [/scoringStrategy\.resources\[\d+\]\.weight$/, 0, 100],
  [/args\.resources\[\d+\]\.weight$/, 0, 1],
  [/(enabled\[\d+\]\.weight|minCandidateNodesAbsolute|bindTimeoutSeconds)$/, 0],
  [/(maxSkew|BackoffSeconds)$/, 1],
];

/** Lists the numbers of a KubeSchedulerConfiguration that are out of range, and repeated `pluginConfig` entries. */
export function rangeProblems(value: unknown, path = ''): readonly string[] {
  if (value === null) return [];
  if (Array.isArray(value)) {
    const names = path.endsWith('.pluginConfig') ? value.map((entry) => entry?.name) : [];
    return [
      ...names.filter((name, index) => names.indexOf(name) < index).map((name) => `${path}: ${name} is listed twice`),
      ...value.flatMap((item, index) => rangeProblems(item, `${path}[${index}]`)),
    ];
  }
  if (typeof value === 'object')
    return Object.entries(value).flatMap(([name, item]) => rangeProblems(item, path === '' ? name : `${path}.${name}`));
  const [, min, max] = ranges.find(([pattern]) => pattern.test(path)) ?? [];
  if (min === undefined || (Number.isInteger(value) && Number(value) >= min && Number(value) <= (max ?? Infinity))) return [];
  return [`${path}: want an integer ${max === undefined ? `of at least ${min}` : `from ${min} to ${max}`}, not ${value}`];
}

/** @throws ConfigError if there are problems, unless the cluster was upgraded from a release that accepted them */
export async function enforceRanges(problems: readonly string[], client: ApiClient, signal: AbortSignal): Promise<void> {
  if (problems.length === 0) return;
  const message = `--config: ${problems.join('; ')}`;
  const kubeSystem = await client.resource(resourceTypes.namespaces).get('kube-system', { signal });
  if (!keepsLegacy(kubeSystem, 'lenient-scheduler-config')) throw new ConfigError(message);
  client.log.warn(
    { problems },
    '--config is invalid, and accepted only because of legacy.flotilla.local/lenient-scheduler-config',
  );
}
