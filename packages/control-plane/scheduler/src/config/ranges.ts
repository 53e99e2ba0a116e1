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
