import { jsonText } from '@flotilla/api';

type Fields = Readonly<Record<string, unknown>>;

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function field(value: unknown, key: string): unknown {
  return isFields(value) && Object.hasOwn(value, key) ? value[key] : undefined;
}

/**
 * An edit as a JSON merge patch (RFC 7396). Such a patch replaces lists as a whole, so it carries the resourceVersion of `before`: the API
 * server rejects it with 409 Conflict if the object has changed since.
 * @returns undefined when both are equal
 */
export function mergePatch(before: unknown, after: unknown): unknown {
  const patch = changesOf(before, after);
  const resourceVersion = field(field(before, 'metadata'), 'resourceVersion');
  return typeof resourceVersion === 'string' ? withResourceVersion(patch, resourceVersion) : patch;
}

export function withResourceVersion(patch: unknown, resourceVersion: string): unknown {
  if (!isFields(patch)) return patch;
  const metadata = field(patch, 'metadata');
  return { ...patch, metadata: { ...(isFields(metadata) && metadata), resourceVersion } };
}

function changesOf(before: unknown, after: unknown): unknown {
  if (!isFields(before) || !isFields(after)) return jsonText(before) === jsonText(after) ? undefined : after;
  const changes = [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((key) => {
    if (!Object.hasOwn(after, key)) return [[key, null]];
    const change = Object.hasOwn(before, key) ? changesOf(before[key], after[key]) : after[key];
    return change === undefined ? [] : [[key, change]];
  });
  return changes.length === 0 ? undefined : Object.fromEntries(changes);
}

/** The paths at which `patch`, an edit of `base`, would overwrite a change in `latest`. */
export function conflictsOf(patch: unknown, base: unknown, latest: unknown, path = ''): readonly string[] {
  if (path === '.metadata.resourceVersion') return [];
  if (isFields(patch) && (isFields(latest) || (latest === undefined && base === undefined)))
    return Object.keys(patch).flatMap((key) => conflictsOf(patch[key], field(base, key), field(latest, key), `${path}.${key}`));
  const [before, theirs, ours] = [base, latest, patch].map((value) => jsonText(value ?? null));
  return theirs === before || theirs === ours ? [] : [path.slice(1)];
}
