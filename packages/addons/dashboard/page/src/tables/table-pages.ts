import { fetchFromServer, type ObjectMeta } from '../api/api.ts';
import { clusterNowMs } from '../api/cluster-clock.ts';
import { apiPath, isPods, type Resource } from '../api/resources.ts';
import { mayBeCrashing } from './crash-status.ts';
import type { Row, Table } from './table-rows.ts';

/** A small first page renders quickly; large later pages need few requests. */
const pageRows = { first: 200, next: 2_000 } as const;
const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';

/** A server that is written in Go sends an empty list as null. */
interface SentTable extends Omit<Table, 'rows'> {
  readonly rows: readonly (Omit<Row, 'cells'> & { readonly cells: Row['cells'] | null })[] | null;
}

interface PlainObject {
  readonly metadata: ObjectMeta;
}

/** The response of an aggregated API that prints no Tables. */
interface PlainList extends Pick<Table, 'metadata'> {
  readonly items?: readonly PlainObject[];
}

export type TableEvent =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK'; readonly object: SentTable | PlainObject }
  | { readonly type: 'ERROR'; readonly object: { readonly code?: number; readonly message?: string } };

function asTable(response: SentTable | PlainList): Table {
  if (!('rows' in response)) {
    const rows = (response.items ?? []).map(({ metadata }) => ({ cells: [metadata.name], object: { metadata } }));
    return asTable({ ...response, columnDefinitions: [{ name: 'Name', type: 'string', priority: 0 }], rows });
  }

  const receivedMs = clusterNowMs();
  const rows = (response.rows ?? []).map(({ cells, object }) => ({ cells: cells ?? [], object: withUid(object), receivedMs }));
  return { ...response, rows };
}

/** Rows are kept by UID, which the objects of an aggregated API may lack. */
function withUid(object: Row['object']): Row['object'] {
  const { metadata } = object;
  return metadata.uid ? object : { ...object, metadata: { ...metadata, uid: `${metadata.namespace}/${metadata.name}` } };
}

/** The object of a watch event as a Table. */
export function eventTable(object: SentTable | PlainObject): Table {
  return asTable('rows' in object ? object : { items: [object] });
}

/**
 * Reads a resource's server-side Table, page by page.
 * @param asked additional query parameters for the first page
 * @returns the resourceVersion of the whole list
 * @throws ApiError
 */
export async function readTable(
  resource: Resource,
  namespace: string,
  asked: Readonly<Record<string, string>>,
  signal: AbortSignal,
  take: (page: Table) => void,
): Promise<string> {
  let needsObjects = false;
  for (let next = ''; ;) {
    // The continue token already carries the resourceVersion.
    const query = new URLSearchParams(
      next === '' ? { limit: String(pageRows.first), ...asked } : { limit: String(pageRows.next) },
    );
    if (next !== '') query.set('continue', next);
    if (needsObjects) query.set('includeObject', 'Object');
    const page = asTable(
      await fetchFromServer<SentTable | PlainList>(`/k8s${apiPath(resource, namespace)}?${query}`, { accept, signal }),
    );

    // Whole pods make a list much larger, so request them only from the first page that has a recent restart.
    if (!needsObjects && isPods(resource) && page.rows.some((row) => mayBeCrashing(page.columnDefinitions ?? [], row))) {
      needsObjects = true;
      continue;
    }

    take(page);
    next = page.metadata?.continue ?? '';
    if (next === '') return page.metadata?.resourceVersion ?? '';
  }
}
