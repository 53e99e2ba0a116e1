/** One place where two answers are not the same; undefined: nothing is there. */
export interface Difference {
  readonly path: string;
  readonly ours: unknown;
  readonly theirs: unknown;
}

/** What every server chooses for itself. */
const ownChoice: ReadonlySet<string> = new Set([
  'uid',
  'resourceVersion',
  'nodePort',
  'healthCheckNodePort',
  'clusterIP',
  'clusterIPs',
]);
const recentMs = 600_000;

/** Places that are different on purpose. */
const ownPlaces: readonly RegExp[] = [
  /columnDefinitions.*description$/, // our own sentences
  /managedFields.*f:\w+Time(stamp)?$/, // a time that nobody has set has an owner there, for it is null
  /^\.body\.spec\.(username|extra)$/, // who asks for a certificate: the administrators have other names
  /rows\[0\]\.object\.metadata\.annotations$/, // that of a DaemonSet's template generation, which is no annotation yet when a table is made there
];

/** Parts of texts that differ by chance or on purpose. */
const ownWords: readonly RegExp[] = [
  /\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g,
  /\b10\.96\.\d+\.\d+\b/g, // addresses of Services
  /^\d+s$/, // ages
  /\n@@.*/s, // what an update of a pod would change: the names of JSON here, those of Go there
  /(?<=template: Invalid value: )\{.*?\}(?=: field is immutable)/s, // the same of a job's pods
  /(?<=\bEvent)\.events\.k8s\.io(?= ")/, // events are the core group's there, by whichever group they came
];

/**
 * Compares two JSON values, but for what a server chooses for itself, times of right now, and nulls: here they are left out.
 * A list of nothing is as good as none, for there it is null once it has been stored.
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

/** A value for a report. */
export function shown(value: unknown): string {
  const json = JSON.stringify(value) ?? 'nothing';
  return json.length > 600 ? `${json.slice(0, 600)} …` : json;
}
