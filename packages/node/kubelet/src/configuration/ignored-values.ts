import { isRecord, parseGoDuration, quantityValue } from '@flotilla/api';
import { kubernetesRelease } from '@flotilla/process';

type Fields = Readonly<Record<string, unknown>>;

/** What Kubernetes accepts in a field. */
interface Rule {
  readonly wanted: string;
  accepts(value: unknown): boolean;
}

const rule = (wanted: string, accepts: Rule['accepts']): Rule => ({ wanted, accepts });
const isText = (value: unknown): value is string => typeof value === 'string';
const isBetween = (value: unknown, min: number, max = 2 ** 31 - 1) =>
  Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
const between = (min: number, max: number) => rule(`an integer from ${min} to ${max}`, (value) => isBetween(value, min, max));
const oneOf = (...values: string[]) =>
  rule(`one of ${values.join(', ')}`, (value) => value === '' || values.includes(String(value)));
const mapOf = (wanted: string, accepts: (value: unknown, key: string) => boolean) =>
  rule(wanted, (map) => isRecord(map) && Object.entries(map).every(([key, value]) => accepts(value, key)));
const listOf = (wanted: string, accepts: Rule['accepts']) => rule(wanted, (list) => Array.isArray(list) && list.every(accepts));

const text = rule('a string', isText);
const flag = rule('true or false', (value) => typeof value === 'boolean');
const count = between(0, 2 ** 31 - 1);
const duration = rule('a duration such as 10s', (value) => isText(value) && !Number.isNaN(parsed(parseGoDuration, value)));
const options = mapOf('a mapping of strings', isText);

/** Returns NaN for a text that does not parse. */
export function parsed(parse: (text: string) => number, value: unknown): number {
  try {
    return parse(String(value));
  } catch {
    // Both parsers throw only for a malformed text.
    return Number.NaN;
  }
}

function isCpuSet(value: unknown): boolean {
  const isRange = (range: string) => {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
    return Number(first) <= Number(last);
  };
  return isText(value) && (value === '' || value.split(',').every(isRange));
}

function isReservedMemory(value: unknown): boolean {
  if (!Array.isArray(value) || !value.every(isRecord)) return false;
  const limits = value.flatMap(({ numaNode = 0, limits: ofNode }) =>
    Object.entries(isRecord(ofNode) ? ofNode : {}).map(([name, amount]) => ({ key: `${numaNode}/${name}`, name, amount })),
  );
  return (
    new Set(limits.map(({ key }) => key)).size === limits.length &&
    limits.every(({ name, amount }) => /^(memory$|hugepages-)/.test(name) && parsed(quantityValue, amount) > 0)
  );
}

function isLogging(value: unknown): boolean {
  if (!isRecord(value)) return false;
  const { format = '', verbosity = 0, flushFrequency = 0, vmodule = [] } = value;
  const isModule = (entry: unknown) =>
    isRecord(entry) && /^[^=,]+$/.test(String(entry['filePattern'] ?? '')) && isBetween(entry['verbosity'] ?? 0, 0);
  const modules = Array.isArray(vmodule) && vmodule.every(isModule) && (vmodule.length === 0 || format !== 'json');
  const flushMs = isText(flushFrequency) ? parsed(parseGoDuration, flushFrequency) : Number(flushFrequency);
  return oneOf('text', 'json').accepts(format) && isBetween(verbosity, 0) && flushMs >= 0 && modules;
}

function isIdsPerPod(value: unknown): boolean {
  const ids = isRecord(value) ? (value['idsPerPod'] ?? 65_536) : undefined;
  return isBetween(ids, 65_536, 2 ** 32 - 1) && Number(ids) % 65_536 === 0;
}

const [major, minor] = kubernetesRelease.series.split('.');

/** The fields that Flotilla ignores. A file that moves to Kubernetes must still be valid there. */
const rules: readonly (readonly [paths: string, rule: Rule])[] = [
  ['authentication.anonymous.enabled cgroupsPerQOS enableContentionProfiling enableControllerAttachDetach', flag],
  ['enableDebugFlagsHandler enableProfilingHandler failCgroupV1 failSwapOn kernelMemcgNotification', flag],
  ['makeIPTablesUtilChains protectKernelDefaults registerNode', flag],
  ['contentType healthzBindAddress imageServiceEndpoint kubeReservedCgroup kubeletCgroups podCIDR staticPodURL', text],
  ['systemCgroups systemReservedCgroup volumePluginDir', text],
  ['cpuManagerReconcilePeriod draManagerReconcilePeriod httpCheckFrequency runtimeRequestTimeout', duration],
  ['streamingConnectionIdleTimeout volumeStatsAggPeriod', duration],
  ['eventBurst eventRecordQPS kubeAPIBurst kubeAPIQPS registryBurst registryPullQPS', count],
  ['maxOpenFiles', between(0, Number.MAX_SAFE_INTEGER)],
  ['containerLogMaxWorkers', between(1, 2 ** 31 - 1)],
  ['healthzPort readOnlyPort', between(0, 65_535)],
  ['iptablesDropBit iptablesMasqueradeBit', between(0, 31)],
  ['oomScoreAdj', between(-1_000, 1_000)],
  ['authorization.mode', oneOf('Webhook', 'AlwaysAllow')],
  ['cgroupDriver', oneOf('cgroupfs', 'systemd')],
  ['cpuManagerPolicy', oneOf('none', 'static')],
  ['hairpinMode', oneOf('promiscuous-bridge', 'hairpin-veth', 'none')],
  ['memoryManagerPolicy', oneOf('None', 'Static')],
  ['memoryReservationPolicy', oneOf('None')], // `TieredReservation` needs a feature gate that is disabled.
  ['showHiddenMetricsForVersion', oneOf(`${major}.${Number(minor) - 1}`)],
  ['topologyManagerPolicy', oneOf('none', 'best-effort', 'restricted', 'single-numa-node')],
  ['topologyManagerScope', oneOf('container', 'pod')],
  ['cpuManagerPolicyOptions topologyManagerPolicyOptions', options],
  ['qosReserved', mapOf('a percentage of memory', (value, key) => key === 'memory' && /^(100|\d?\d)%$/.test(String(value)))],
  ['staticPodURLHeader', mapOf('a mapping of lists of strings', listOf('', isText).accepts)],
  ['tlsCurvePreferences', listOf('a list of curve IDs', (value) => isBetween(value, 1, 65_535))],
  [
    'memoryThrottlingFactor',
    rule('a number above 0 and at most 1', (value) => typeof value === 'number' && value > 0 && value <= 1),
  ],
  ['runOnce', rule('false', (value) => value === false)],
  ['reservedSystemCPUs', rule('a list of CPUs such as 0-1,4', isCpuSet)],
  ['reservedMemory', rule('positive amounts of memory or huge pages, each once per NUMA node', isReservedMemory)],
  ['logging', rule('the format text or json, no negative number, and a vmodule only with text and valid patterns', isLogging)],
  ['userNamespaces', rule('an idsPerPod that is a multiple of 65536, below 2^32', isIdsPerPod)],
];

/** The ignored flags whose names do not follow from their fields'. */
const flagNames: Readonly<Record<string, string>> = {
  'authentication.anonymous.enabled': 'anonymousAuth',
  'authorization.mode': 'authorizationMode',
  eventRecordQPS: 'eventQps',
  registryPullQPS: 'registryQps',
  reservedSystemCPUs: 'reservedCpus',
};

/**
 * Reads the fields that Flotilla ignores, from their flags or else from the file.
 * @param flags an ignored flag has the list of its values
 * @returns the values that are set, by path
 */
export function ignoredValues(fields: Fields, flags: object): ReadonlyMap<string, unknown> {
  const ofFlags = new Map<string, unknown>(Object.entries(flags).map(([name, value]) => [name.toLowerCase(), value]));
  const entries = rules.flatMap(([paths, { accepts }]) =>
    paths.split(' ').flatMap((path) => {
      const given = ofFlags.get((flagNames[path] ?? path).toLowerCase());
      // The flags of mappings and lists have a syntax of their own.
      const isScalar = !accepts({}) && !accepts([]);
      const ofFile = path.split('.').reduce<unknown>((part, name) => (isRecord(part) ? part[name] : undefined), fields);
      const value = isScalar && Array.isArray(given) && given.at(-1) ? flagValue(String(given.at(-1)), accepts) : ofFile;
      return value === undefined || value === null ? [] : [[path, value] as const];
    }),
  );
  return new Map(entries);
}

function flagValue(given: string, accepts: Rule['accepts']): unknown {
  const asBoolean = /^(1|t|true)$/i.test(given) || (/^(0|f|false)$/i.test(given) ? false : given);
  return [given, Number(given), asBoolean].find(accepts) ?? given;
}

export function ignoredValueProblems(values: ReadonlyMap<string, unknown>): string[] {
  return rules.flatMap(([paths, { wanted, accepts }]) =>
    paths
      .split(' ')
      .filter((path) => values.has(path) && !accepts(values.get(path)))
      .map((path) => `${path}: want ${wanted}, not ${JSON.stringify(values.get(path))}`),
  );
}
