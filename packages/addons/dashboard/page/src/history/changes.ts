import { api, fetchFromServer, type KubeObject } from '../api/api.ts';
import { clusterNowMs } from '../api/cluster-clock.ts';
import type { Resource } from '../api/resources.ts';
import { type PollState, useLoad } from '../api/use-poll.ts';
import { objectPath } from '../shell/routing.tsx';
import type { Moment } from './history.ts';

/** How far back a comparison can go. A cluster created by `flotilla up` retains old revisions for this long. */
export const minutesMax = 60;
/** A result in which some kinds failed is requested again after this time. */
const incompleteEveryMs = 15_000;

export interface Change {
  readonly kind: 'new' | 'changed' | 'changed back' | 'gone' | 'came and went';
  readonly before?: KubeObject;
  readonly after?: KubeObject;
  /** The store revision and the time of the last change, if they are known. */
  readonly revision?: number;
  readonly atMs?: number;
}

/** The response of `/history/changes`, and the end of its period. */
export interface FoundChanges {
  readonly since: Moment;
  readonly untilMs: number;
  readonly kinds: readonly {
    readonly resource: Resource;
    readonly changes: readonly Change[];
    readonly gap?: 'forbidden' | 'ends' | { readonly message: string };
  }[];
  /** The API groups that did not respond. */
  readonly unavailable: readonly string[];
}

interface ChangesQuery {
  readonly minutes: number;
  readonly namespace?: string | undefined;
  /** By default, all kinds. */
  readonly resource?: Pick<Resource, 'group' | 'plural'>;
  /** A change of this value starts over. */
  readonly visit?: number;
}

/**
 * @param query undefined loads nothing
 * @param revision as in `useLoad`
 */
export function useChanges(query: ChangesQuery | undefined, revision?: unknown): PollState<FoundChanges> {
  const { minutes = 0, namespace, resource } = query ?? {};
  const filter = { ...(namespace && { namespace }), ...(resource && { resource: `${resource.group}/${resource.plural}` }) };
  const load = async (signal: AbortSignal) => {
    await api('/version', { signal }); // Its response sets the cluster's clock.
    const untilMs = clusterNowMs();
    const asked = new URLSearchParams({ at: String(untilMs - minutes * 60_000), ...filter });
    return { ...(await fetchFromServer<FoundChanges>(`/history/changes?${asked}`, { signal })), untilMs };
  };
  const everyMs = ({ kinds }: FoundChanges) => (kinds.some(({ gap }) => typeof gap === 'object') ? incompleteEveryMs : Infinity);
  return useLoad(query && JSON.stringify([minutes, filter, query.visit]), load, everyMs, revision);
}

/** The deleted objects among the changes, the last deletion first. */
export function deletionsIn(found: FoundChanges | undefined): readonly Change[] {
  const changes = found?.kinds.flatMap((kind) => kind.changes) ?? [];
  return changes.filter(({ after }) => after === undefined).sort((a, b) => (b.revision ?? 0) - (a.revision ?? 0));
}

/** The page with the content that a change has replaced. It names the revision, because a time is too coarse for a short-lived object. */
export function earlierContentPath(resource: Resource, change: Change, since: Moment): string | undefined {
  const { kind, before, revision, atMs } = change;
  if (before === undefined) return undefined;
  const isOfStart = kind === 'changed' || revision === undefined || atMs === undefined;
  const moment = isOfStart ? since : { revision: revision - 1, atMs };
  return `${objectPath(resource, before.metadata.namespace, before.metadata.name)}?at=${moment.atMs}&revision=${moment.revision}`;
}
