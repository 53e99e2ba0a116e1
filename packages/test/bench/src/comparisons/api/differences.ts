/** A path at which two responses differ; undefined means that the value is absent. */
export interface Difference {
  readonly path: string;
  readonly ours: unknown;
  readonly theirs: unknown;
}

/** Fields whose values each server assigns itself. */
const ownChoice: ReadonlySet<string> = new Set([
  'uid',
  'resourceVersion',
  'nodePort',
  'healthCheckNodePort',
  'clusterIP',
  'clusterIPs',
]);
const recentMs = 600_000;

/** Response field paths that are ignored, because Flotilla intentionally differs from Kubernetes there. */
const ownPlaces: readonly RegExp[] = [
  /columnDefinitions.*description$/, // Flotilla has its own descriptions
  /managedFields.*f:\w+Time(stamp)?$/, // in Kubernetes, an unset time is null and so has a field manager
  /^\.body\.spec\.(username|extra)$/, // the CSR requester: the two servers' admins have different names
  /rows\[0\]\.object\.metadata\.annotations$/, // Kubernetes' tables lack a DaemonSet's template generation annotation
];

/**
 * Substrings that the comparison ignores, because they are random or intentionally differ between Flotilla
 * and Kubernetes.
 */
const ownWords: readonly RegExp[] = [
  /\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g,
  /\b10\.96\.\d+\.\d+\b/g, // addresses of Services
  /^\d+s$/, // object ages, such as `5s`
  /\n@@.*/s, // the diff in a pod update error: JSON names in Flotilla, Go names in Kubernetes
  // the pod template quoted in a Job update error: JSON field names in Flotilla, Go names in Kubernetes
  /(?<=template: Invalid value: )\{.*?\}(?=: field is immutable)/s,
  /(?<=\bEvent)\.events\.k8s\.io(?= ")/, // Kubernetes reports events under the core group, whichever group was used
];

/**
 * Compares two JSON values, ignoring server-assigned values, current timestamps and nulls, which
 * Flotilla omits. An empty list equals an absent one, because Kubernetes returns it as null once
 * stored.
 */
export function differencesOf(here: unknown, there: unknown, path = '', name = ''): Difference[] {
  const [ours, theirs] = [here, there].map((value) =>
    Array.isArray(value) && value.length === 0 ? undefined : (value ?? undefined),
  );
  if (ours === theirs || (isRecent(ours) && isRecent(theirs)) || sameText(ours, theirs)) return [];
  if (ownChoice.has(name) && ours !== undefined && theirs !== undefined) return [];
  if (ownPlaces.some((place) => place.test(path))) return [];
  if (!isNode(ours) || !isNode(theirs) || Array.isArray(ours) !== Array.isArray(theirs)) return [{ path, ours, theirs }];
  return [...new Set([...Object.keys(ours), ...Object.keys(theirs)])].flatMap((key) =>
    differencesOf(ours[key], theirs[key], Array.isArray(ours) ? `${path}[${key}]` : `${path}.${key}`, key),
  );
}

function isNode(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

function sameText(ours: unknown, theirs: unknown): boolean {
  if (typeof ours !== 'string' || typeof theirs !== 'string') return false;
  return withoutOwnWords(ours) === withoutOwnWords(theirs);
}

export function withoutOwnWords(text: string): string {
  return ownWords.reduce((rest, words) => rest.replace(words, ''), text);
}

function isRecent(value: unknown): boolean {
  return typeof value === 'string' && /^\d{4}-\d\d-\d\dT/.test(value) && Math.abs(Date.parse(value) - Date.now()) < recentMs;
}

/** Formats a value for a report, truncated to 600 characters. */
export function shown(value: unknown): string {
  const json = JSON.stringify(value) ?? 'nothing';
  return json.length > 600 ? `${json.slice(0, 600)} …` : json;
}
