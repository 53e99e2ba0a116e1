import { jsonText } from '@flotilla/api';
import { ApiError, api, type KubeObject } from '../api/api.js';
import { apiPath, type Resource } from '../api/resources.js';

interface List {
  readonly metadata: { readonly resourceVersion: string };
  readonly items: readonly KubeObject[];
}

/** The query parameters for a list at exactly this revision. */
export function exactRevisionQuery(revision: number): Readonly<Record<string, string>> {
  return { resourceVersion: String(revision), resourceVersionMatch: 'Exact' };
}

const leases = '/apis/coordination.k8s.io/v1/leases';

/**
 * Lists a resource at a store revision.
 * @throws ApiError 410 if the revision is compacted
 */
export async function listAt(resource: Resource, revision: number): Promise<readonly KubeObject[]> {
  return (await api<List>(`${apiPath(resource)}?${new URLSearchParams(exactRevisionQuery(revision))}`)).items;
}

/**
 * Reads one object at a store revision.
 * @returns undefined if it did not exist
 * @throws ApiError as `listAt`
 */
export async function objectAt(
  resource: Resource,
  namespace: string | undefined,
  name: string,
  revision: number,
): Promise<KubeObject | undefined> {
  const asked = { ...exactRevisionQuery(revision), fieldSelector: `metadata.name=${name}` };
  return (await api<List>(`${apiPath(resource, namespace)}?${new URLSearchParams(asked)}`)).items[0];
}

/**
 * Estimates a revision's time from the latest Lease renewal; a cluster always renews some Lease.
 */
async function timeAt(revision: number): Promise<number | 'forgotten'> {
  try {
    const { items } = await api<List>(`${leases}?${new URLSearchParams(exactRevisionQuery(revision))}`);
    return Math.max(0, ...items.map((lease) => Date.parse(lease['spec']?.renewTime ?? '') || 0));
  } catch (error) {
    if (error instanceof ApiError && [400, 410].includes(error.code)) return 'forgotten';
    throw error;
  }
}

/**
 * Finds the last revision before a time by binary search, since the API cannot look up times.
 * @param timeOf returns a revision's time, or `forgotten` if it is compacted
 * @returns the oldest retained revision if the time is earlier than that
 */
export async function revisionBefore(
  momentMs: number,
  newest: number,
  timeOf: (revision: number) => Promise<number | 'forgotten'> = timeAt,
): Promise<{ readonly revision: number; readonly atMs: number }> {
  let low = 1;
  let high = newest;
  let later = { revision: newest, atMs: Date.now() };
  let earlier: typeof later | undefined;
  while (low <= high) {
    const middle = Math.floor((low + high) / 2);
    const atMs = await timeOf(middle);
    if (atMs === 'forgotten') low = middle + 1;
    else if (atMs > momentMs) {
      later = { revision: middle, atMs };
      high = middle - 1;
    } else {
      earlier = { revision: middle, atMs };
      low = middle + 1;
    }
  }
  return earlier ?? later;
}

export async function newestRevision(): Promise<number> {
  return Number((await api<List>(`${leases}?limit=1`)).metadata.resourceVersion);
}

/** How an object changed between two times. */
export interface Change {
  readonly resource: Resource;
  readonly kind: 'new' | 'gone' | 'changed';
  readonly before: KubeObject | undefined;
  readonly after: KubeObject | undefined;
}

/** @returns the created, deleted and changed objects; status-only changes are ignored */
export function compare(resource: Resource, before: readonly KubeObject[], after: readonly KubeObject[]): readonly Change[] {
  const old = new Map(before.map((object) => [object.metadata.uid, object]));
  const now = new Map(after.map((object) => [object.metadata.uid, object]));
  const gone = before.filter(({ metadata }) => !now.has(metadata.uid));
  return [
    ...gone.map((object): Change => ({ resource, kind: 'gone', before: object, after: undefined })),
    ...after.flatMap((object): Change[] => {
      const earlier = old.get(object.metadata.uid);
      if (earlier === undefined) return [{ resource, kind: 'new', before: undefined, after: object }];
      return wanted(earlier) === wanted(object) ? [] : [{ resource, kind: 'changed', before: earlier, after: object }];
    }),
  ];
}

/** An object's desired state as comparable text: without status and server-managed metadata. */
function wanted({ metadata: { labels, annotations, deletionTimestamp }, status: _, ...rest }: KubeObject): string {
  return jsonText([labels, annotations, deletionTimestamp, { ...rest }]);
}
