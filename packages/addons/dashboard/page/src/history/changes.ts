import { useMemo } from 'preact/hooks';
import { api, fetchFromServer, type KubeObject } from '../api/api.ts';
import { clusterNowMs } from '../api/cluster-clock.ts';
import type { Resource } from '../api/resources.ts';
import { type PollState, useLoad } from '../api/use-poll.ts';
import { objectPath } from '../shell/routing.tsx';
import type { Moment } from './history.ts';

/** How far back a comparison can go. A cluster created by `flotilla up` retains old revisions for this long. */
export const minutesMax = 60;
/** The kinds that could not be compared are requested again after this time. */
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
  /** Only the objects of this name. */
  readonly name?: string;
  /** A change of this value starts over. */
  readonly visit?: number;
}

/**
 * @param query undefined loads nothing
 * @param revision as in `useLoad`
 */
export function useChanges(query: ChangesQuery | undefined, revision?: unknown): PollState<FoundChanges> {
  const { minutes = 0, namespace, resource, name } = query ?? {};
  const filter = { ...(namespace && { namespace }), ...(resource && { resource: nameOf(resource) }), ...(name && { name }) };
  const key = query && JSON.stringify([minutes, filter, query.visit]);
  const last = useMemo((): { found?: FoundChanges } => ({}), [key, revision]);

  const request = async (untilMs: number, asked: Readonly<Record<string, string>>, signal: AbortSignal) => {
    const search = new URLSearchParams({ at: String(untilMs - minutes * 60_000), ...asked });
    return { ...(await fetchFromServer<FoundChanges>(`/history/changes?${search}`, { signal })), untilMs };
  };
  const load = async (signal: AbortSignal) => {
    const { found } = last;
    if (found === undefined) {
      await api('/version', { signal }); // Its response sets the cluster's clock.
      last.found = await request(clusterNowMs(), filter, signal);
    } else {
      // A retry keeps the period and what was compared, so that the lines stay in place while they are read.
      const retried = await request(found.untilMs, { resource: missingIn(found).join(), ...filter }, signal);
      const kept = found.kinds.filter(({ gap }) => typeof gap !== 'object');
      const added = retried.kinds.filter((kind) => !kept.some((one) => nameOf(one.resource) === nameOf(kind.resource)));
      last.found = { ...found, kinds: [...kept, ...added], unavailable: retried.unavailable };
    }
    return last.found;
  };
  return useLoad(key, load, (found) => (missingIn(found).length > 0 ? incompleteEveryMs : Infinity), revision);
}

function nameOf({ group, plural }: Pick<Resource, 'group' | 'plural'>): string {
  return `${group}/${plural}`;
}

/** The kinds and groups that could not be compared, as the parameter `resource` names them. */
function missingIn({ kinds, unavailable }: FoundChanges): readonly string[] {
  const failed = kinds.filter(({ gap }) => typeof gap === 'object').map(({ resource }) => nameOf(resource));
  return [...failed, ...unavailable.map((groupVersion) => groupVersion.replace(/\/?[^/]*$/, '/*'))];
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
  const isOfStart = kind === 'changed' || revision === undefined;
  const moment = isOfStart ? since : { revision: revision - 1, atMs: atMs ?? since.atMs };
  return `${objectPath(resource, before.metadata.namespace, before.metadata.name)}?at=${moment.atMs}&revision=${moment.revision}`;
}
