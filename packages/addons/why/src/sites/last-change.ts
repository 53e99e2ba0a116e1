/** Finds the release, rollout or edit after which a site's errors began. */

import {
  applicationMarkOf,
  isOfRevision,
  type Persisted,
  type Pod,
  podIsTerminal,
  releaseRecordLabel,
  resourceTypes,
  revisionHistoryAnnotation,
  revisionNumber,
  siteTraffic,
} from '@flotilla/api';
import { shellWords } from '@flotilla/base';
import { releaseEffectSeconds, sameChangeSeconds } from '../limits.ts';
import { kubectlOn } from '../text.ts';
import { type View, writeTimes } from '../view.ts';
import { controllerOf, ownedBy, workloadOf } from '../workloads.ts';
import type { ErrorRun } from './error-run.ts';

export interface Change {
  /** Such as `release 7 of shop`. */
  readonly title: string;
  readonly atMs: number;
  /** For a release: when it ended. */
  readonly untilMs?: number;
  /** Undoes it. Absent if nothing came before it, or if it is no longer in place. */
  readonly wayBack: string | undefined;
}

const createdMs = ({ metadata }: Persisted) => Date.parse(metadata.creationTimestamp ?? '');
const lastWriteMs = (object: Persisted) => Math.max(...writeTimes(object).map(Date.parse));

/**
 * The recorded releases of these objects' applications. The metadata of the records is enough. There are none for a user who may
 * not list Secrets.
 */
export function releasesOf(view: View, objects: readonly Persisted[]): readonly Change[] {
  const marks = objects.flatMap((object) => applicationMarkOf(object) ?? []);
  const applications = new Map(marks.map((mark) => [`${mark.namespace}/${mark.name}`, mark]));
  return [...applications.values()].flatMap(({ namespace, name }) => {
    const records = (view.list(resourceTypes.secrets, namespace) ?? [])
      .filter(({ metadata }) => metadata.labels?.[releaseRecordLabel] === name)
      .map((record) => ({ record, number: Number(record.metadata.name.split('.').at(-1)) }))
      .filter(({ number }) => Number.isSafeInteger(number))
      .sort((a, b) => a.number - b.number);
    return records.map(({ record, number }, index) => {
      const result = record.metadata.annotations?.['flotilla.local/release-result'];
      const canGoBack = index > 0 && index === records.length - 1 && result !== 'undone';
      const atMs = createdMs(record);
      return {
        title: `release ${number} of ${name}`,
        atMs,
        // A record is created when its release begins, and written again with the result.
        untilMs: Math.min(atMs + releaseEffectSeconds * 1_000, result === 'unfinished' ? Infinity : lastWriteMs(record)),
        wayBack: canGoBack ? shellWords('flotilla', 'deploy', '-n', namespace, `--app=${name}`, '--rollback') : undefined,
      };
    });
  });
}

/** The rollouts that have made the pods of these workloads, and of the others in their applications, such as a database. */
export function rolloutsOf(view: View, workloads: readonly Persisted[]): readonly Change[] {
  const keyOf = (workload: Persisted) => JSON.stringify(applicationMarkOf(workload) ?? workload.metadata.uid);
  const keys = new Set(workloads.map(keyOf));
  const pods = [...new Set(workloads.map(({ metadata }) => metadata.namespace))]
    .flatMap((namespace) => view.list(resourceTypes.pods, namespace) ?? [])
    .filter((pod) => !podIsTerminal(pod) && pod.metadata.deletionTimestamp === undefined)
    .filter((pod) => keys.has(keyOf(workloadOf(view, pod))));

  return [...Map.groupBy(pods, (pod) => revisionOf(view, pod))].flatMap(([revision, own]) => {
    const workload = own[0] && workloadOf(view, own[0]);
    const number = revision === undefined ? 0 : revisionNumber(revision);
    if (revision === undefined || workload === undefined || !(number > 0)) return [];

    // A rollback reuses an earlier revision's object, and records no time. It has changed that object, and created its pods.
    const mayBeReused =
      revision.kind !== 'ReplicaSet' || revision.metadata.annotations?.[revisionHistoryAnnotation] !== undefined;
    return {
      title: `revision ${number} of ${workload.kind} ${workload.metadata.name}`,
      atMs: mayBeReused ? Math.min(lastWriteMs(revision), ...own.map(createdMs)) : createdMs(revision),
      wayBack: number > 1 ? kubectlOn(workload, 'rollout undo') : undefined,
    };
  });
}

/** The ReplicaSet or ControllerRevision from which a pod was made. */
function revisionOf(view: View, pod: Persisted<Pod>): Persisted | undefined {
  const workload = workloadOf(view, pod);
  if (workload.kind === 'Deployment')
    return view.get(resourceTypes.replicaSets, pod.metadata.namespace, controllerOf(pod)?.name ?? '') ?? undefined;
  if (workload.kind !== 'StatefulSet' && workload.kind !== 'DaemonSet') return undefined;
  return ownedBy(view, resourceTypes.controllerRevisions, workload).find(({ metadata }) =>
    isOfRevision(pod, metadata.name.split('-').at(-1) ?? ''),
  );
}

/** The edits of objects that keep no revisions. Only the last one of each client is known. */
export function editsOf(objects: readonly Persisted[]): readonly Change[] {
  return [...new Set(objects)].flatMap((object) =>
    writeTimes(object)
      .map(Date.parse)
      .filter((atMs) => atMs > createdMs(object) + sameChangeSeconds * 1_000)
      .map((atMs) => ({ title: `the edit of ${object.kind} ${object.metadata.name}`, atMs, wayBack: undefined })),
  );
}

export interface Blame {
  readonly change: Change;
  /** The errors are known to have begun soon after it. */
  readonly isClose: boolean;
  /** The site is known to have worked for a while after it. */
  readonly hasWorked: boolean;
}

/**
 * Blames the last change before the errors.
 * @param histories lists of changes. One that was made during a change of an earlier list is part of that, as a rollout is of its release.
 */
export function blameFor(
  { firstMs, healthyMs }: ErrorRun,
  histories: readonly (readonly Change[])[],
  nowMs: number,
): Blame | undefined {
  const marginMs = sameChangeSeconds * 1_000;
  const isPartOf = (part: Change, { atMs, untilMs = atMs }: Change) =>
    part.atMs >= atMs - marginMs && part.atMs <= untilMs + marginMs;
  const earlier = histories.map((changes) => changes.filter(({ atMs }) => atMs < firstMs + siteTraffic.periodSeconds * 1_000));
  const change = earlier
    .flatMap((changes, index) => {
      const wholes = earlier.slice(0, index).flat();
      return changes.filter((part) => !wholes.some((whole) => isPartOf(part, whole)));
    })
    .sort((a, b) => a.atMs - b.atMs)
    .at(-1);
  if (change === undefined) return undefined;

  const effectMs = releaseEffectSeconds * 1_000;
  const isRecent = firstMs - change.atMs <= effectMs;
  // Earlier errors may have expired from the figures.
  const mayBeOlder = healthyMs === undefined && nowMs - firstMs > siteTraffic.keptSeconds * 1_000 - effectMs;
  const hasWorked = !isRecent && healthyMs !== undefined && healthyMs > change.atMs;
  return { change, isClose: isRecent && !mayBeOlder, hasWorked };
}
