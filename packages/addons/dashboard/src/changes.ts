import { setMaxListeners } from 'node:events';
import { hasReason, type KubernetesObject, StatusError } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type ApiClient, discoverAggregated, type ResourceClient, type ServedResource } from '@flotilla/client';
import { listPace, watchPace } from './limits.ts';
import { ChangeLog, type ObjectChange } from './object-changes.ts';
import { paced } from './paced.ts';

export interface Period {
  /** The store revision at its start. It ends now. */
  readonly revision: number;
  /** Undefined for the whole cluster. */
  readonly namespace: string | undefined;
  /** Kinds as `GROUP/PLURAL`, or `GROUP/*` for all of a group. By default, all. */
  readonly resources?: readonly string[] | undefined;
  /** Only the objects of this name. */
  readonly name?: string | undefined;
}

/** The changes of one kind, or why they are unknown. */
interface KindChanges {
  readonly changes: readonly ObjectChange[];
  /** `forbidden`: nothing is known. `ends`: only the start and the end of the period were compared. Otherwise an error. */
  readonly gap?: 'forbidden' | 'ends' | { readonly message: string };
}

type Objects = ResourceClient<KubernetesObject>;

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
    .filter(({ group, plural }) => period.resources?.some((one) => [`${group}/${plural}`, `${group}/*`].includes(one)) ?? true)
    .filter(({ namespaced }) => namespaced || period.namespace === undefined);

  const isAsked = (group: string) => period.resources?.some((one) => one.startsWith(`${group}/`)) ?? true;
  const unavailable = [...failed.keys()].filter((groupVersion) => isAsked(groupVersion.replace(/\/?[^/]*$/, '')));

  const kinds = await changesOfKinds(client, compared, period, signal);
  return { kinds: kinds.filter(({ changes, gap }) => changes.length > 0 || gap !== undefined), unavailable };
}

/** Watches each kind for its writes, and then lists the earlier state of those that had any. */
export async function changesOfKinds(
  client: ApiClient,
  resources: readonly ServedResource[],
  period: Period,
  signal: AbortSignal,
): Promise<readonly (KindChanges & { readonly resource: ServedResource })[]> {
  const context = { clock: client.clock, signal };
  const watched = await paced(resources, (resource) => writesOf(client.resource(resource), period, signal), watchPace, context);
  const kinds = resources.map((resource, index) => ({ resource, writes: watched[index] }));

  const compareKind = async ({ resource, writes }: (typeof kinds)[number]) =>
    writes?.status === 'fulfilled' ? compare(client.resource(resource), writes.value, period, signal) : gapOf(writes?.reason);
  const compared = await paced(kinds, compareKind, listPace, context);
  return resources.map((resource, index) => {
    const result = compared[index];
    return { resource, ...(result?.status === 'fulfilled' ? result.value : gapOf(result?.reason)) };
  });
}

function gapOf(error: unknown): KindChanges {
  return { changes: [], gap: hasReason(error, 'Forbidden') ? 'forbidden' : { message: errorMessage(error) } };
}

function selectionOf({ namespace, name }: Period) {
  return { namespace, ...(name !== undefined && { fieldSelector: `metadata.name=${name.replace(/[\\,=]/g, '\\$&')}` }) };
}

/** @returns undefined if the API server does not replay them */
async function writesOf(objects: Objects, period: Period, signal: AbortSignal): Promise<ChangeLog | undefined> {
  const log = new ChangeLog();
  const start = { ...selectionOf(period), signal, resourceVersion: String(period.revision) };
  try {
    for await (const event of objects.watch({ ...start, allowWatchBookmarks: true, timeoutSeconds: watchSeconds })) {
      if (event.type === 'BOOKMARK') return log;
      log.record(event.object, event.type === 'DELETED');
    }
  } catch (error) {
    // The API server replays only so many writes, and a user may be allowed to list but not to watch.
    if (!(error instanceof StatusError && [403, 410].includes(error.code))) throw error;
  }
  return undefined;
}

async function compare(
  objects: Objects,
  writes: ChangeLog | undefined,
  period: Period,
  signal: AbortSignal,
): Promise<KindChanges> {
  if (writes?.isEmpty) return { changes: [] };
  const selection = { ...selectionOf(period), signal };
  const { items } = await objects.list({ ...selection, resourceVersion: String(period.revision), resourceVersionMatch: 'Exact' });
  if (writes !== undefined) return { changes: writes.changesSince(items) };

  const atEnd = await objects.list(selection);
  return { changes: ChangeLog.between(items, atEnd.items).changesSince(items), gap: 'ends' };
}
