import { fetchFromServer, type ObjectMeta } from '../api/api.js';
import { apiPath, isPods, type Resource } from '../api/resources.js';
import { mayBeCrashing } from './crash-status.js';
import type { Table } from './table-rows.js';

/** A small first page renders quickly; large later pages need few requests. */
const pageRows = { first: 200, next: 2_000 } as const;
const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';

/** The response of an aggregated API that prints no Tables. */
interface PlainList extends Pick<Table, 'metadata'> {
  readonly items?: readonly { readonly metadata: ObjectMeta }[] | null;
}

function asTable(response: Table | PlainList): Table {
  const receivedMs = Date.now();
  if ('rows' in response) return { ...response, rows: response.rows.map((row) => ({ ...row, receivedMs })) };

  const rows = (response.items ?? []).map(({ metadata }) => ({
    cells: [metadata.name],
    object: { metadata: { ...metadata, uid: metadata.uid || `${metadata.namespace}/${metadata.name}` } },
  }));
  return { ...response, columnDefinitions: [{ name: 'Name', type: 'string', priority: 0 }], rows };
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
      await fetchFromServer<Table | PlainList>(`/k8s${apiPath(resource, namespace)}?${query}`, { accept, signal }),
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
