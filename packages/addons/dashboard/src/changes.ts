import { setMaxListeners } from 'node:events';
import { hasReason, StatusError } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type ApiClient, discoverAggregated, type ServedResource } from '@flotilla/client';
import { ChangeLog, type ObjectChange } from './object-changes.js';

export interface Period {
  /** The store revision at its start. It ends now. */
  readonly revision: number;
  /** Undefined for the whole cluster. */
  readonly namespace: string | undefined;
}

/** The changes of one kind, or why they are unknown. */
interface KindChanges {
  readonly changes: readonly ObjectChange[];
  /** `forbidden`: nothing is known. `ends`: only the start and the end of the period were compared. Otherwise an error. */
  readonly gap?: 'forbidden' | 'ends' | { readonly message: string };
}

/** They change all the time, and only report on other things. */
const ignored: readonly string[] = ['/events', 'events.k8s.io/events', 'coordination.k8s.io/leases'];
/** The API server sends a bookmark 2 s before a watch's timeout, and after all earlier events. It marks the end of the past. */
const watchSeconds = 3;

/** The changes of every kind that the API stores, as far as the user may read them. Kinds with nothing to report are omitted. */
export async function changesIn(client: ApiClient, period: Period, signal: AbortSignal) {
  setMaxListeners(0, signal); // Each kind's request adds a listener.
  const { resources, failed } = await discoverAggregated(client, signal);
  const compared = resources
    .filter(({ group, plural, verbs }) => verbs.includes('watch') && !ignored.includes(`${group}/${plural}`))
    .filter(({ namespaced }) => namespaced || period.namespace === undefined);

  const kinds = await Promise.all(
    compared.map(async (resource) => ({ resource, ...(await changesOfKind(client, resource, period, signal).catch(gapOf)) })),
  );
  return { kinds: kinds.filter(({ changes, gap }) => changes.length > 0 || gap !== undefined), unavailable: [...failed.keys()] };
}

function gapOf(error: unknown): KindChanges {
  return { changes: [], gap: hasReason(error, 'Forbidden') ? 'forbidden' : { message: errorMessage(error) } };
}

async function changesOfKind(
  client: ApiClient,
  resource: ServedResource,
  { revision, namespace }: Period,
  signal: AbortSignal,
): Promise<KindChanges> {
  const objects = client.resource(resource);
  const start = { namespace, signal, resourceVersion: String(revision) };
  const log = new ChangeLog((await objects.list({ ...start, resourceVersionMatch: 'Exact' })).items);

  try {
    for await (const event of objects.watch({ ...start, allowWatchBookmarks: true, timeoutSeconds: watchSeconds })) {
      if (event.type === 'BOOKMARK') return { changes: log.changes() };
      log.record(event.object, event.type === 'DELETED');
    }
  } catch (error) {
    // The API server replays only so many writes, and a user may be allowed to list but not to watch.
    if (!(error instanceof StatusError && [403, 410].includes(error.code))) throw error;
  }

  log.recordEnd((await objects.list({ namespace, signal })).items);
  return { changes: log.changes(), gap: 'ends' };
}
