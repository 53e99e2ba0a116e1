import { equalJson, type KubernetesObject, type Persisted } from '@flotilla/api';
import { findSame, imagesOf, isRestorable, isWorkload, kindOf, type Named, podSpecOf, withoutRepeats } from '../objects.js';
import { type Live, readAll, type Session } from '../session.js';
import { readinessOf } from '../wait/readiness.js';
import { belongsTo } from './application.js';
import type { History } from './history.js';
import {
  contentOf,
  type Entry,
  entryOf,
  isPending,
  type Kept,
  lastGood,
  positionOf,
  type ReleaseRecord,
  recordsInEffect,
  releasesAfter,
} from './record.js';
import { lastAppliedOf, snapshotOf } from './snapshot.js';

/** What an application consists of now. */
export interface Members {
  readonly objects: readonly Live[];
  readonly kept: readonly (Live & Kept)[];
}

/** Reads the objects that the records name, and that still belong to the application. */
export async function readMembers(session: Session, { application, records }: History): Promise<Members> {
  const inEffect = recordsInEffect(records);
  const named = withoutRepeats(inEffect.flatMap(({ objects, kept }) => [...objects, ...kept]));
  // The kind is compared, because a forged record could name a claim as if it were something else.
  const existing = (await readAll(session, named)).filter(
    ({ type, live }) => belongsTo(live, application) && live.kind === type.kind,
  );

  const keptNames = records.at(-1)?.kept ?? [];
  return {
    objects: existing.filter((object) => findSame(keptNames, object) === undefined),
    kept: existing.flatMap((object) => {
      const kept = findSame(keptNames, object);
      return kept === undefined ? [] : { ...object, isNeededByClaim: kept.isNeededByClaim === true };
    }),
  };
}

export function entriesOf(objects: readonly (Named & { readonly live: KubernetesObject })[]): readonly Entry[] {
  return objects.map((object) => entryOf(object, snapshotOf(object, object.live)));
}

export function imagesIn(entries: readonly Entry[]): readonly string[] {
  return [...new Set(entries.flatMap((entry) => imagesOf(entry, contentOf(entry))))].filter(
    (image) => !/[\s\p{Cc}]/u.test(image),
  );
}

/**
 * Whether two versions are those of one release. Scaling, a restart or a rotated password make no new release, because a
 * rollback would then undo only that.
 */
function isSameVersion(named: Named, a: KubernetesObject | undefined, b: Persisted): boolean {
  if (a === undefined) return false;
  const podSpec = podSpecOf(named, b);
  if (podSpec !== undefined && !equalJson(podSpecOf(named, a), podSpec)) return false;
  return equalJson(lastAppliedOf(a), lastAppliedOf(b));
}

/**
 * Adds a record, in memory, for a state that no record has: one made by kubectl, by Flotilla 0.9, or by a user who may not
 * write records. A rollback can then return to it, or from it.
 * @param objects the application's objects in the cluster, including those that a release is about to adopt
 */
export function recordWhatIsFound(history: History, objects: readonly Live[], nowMs: number): void {
  const { records, newest } = history;
  const good = lastGood(records);
  const known = isPending(newest)
    ? [...(newest?.objects ?? []), ...(newest?.before ?? []), ...(good?.objects ?? [])]
    : (good?.objects ?? []);
  const changed = objects.filter((object) => {
    // Whoever may write a Secret may write records too.
    if (!isRestorable(object) || kindOf(object) === 'Secret') return false;
    const versions = known.filter((entry) => findSame([object], entry) !== undefined);
    if (versions.length === 0) return isWorkload(object);
    return versions.every((entry) => entry.content !== 'withheld' && !isSameVersion(object, contentOf(entry), object.live));
  });
  if (changed.length === 0) return;

  const workloads = objects.filter(isWorkload);
  const isReady = workloads.every((workload) => readinessOf(workload, workload.live).state === 'ready');
  const entries = entriesOf(objects);
  const earlier = (good?.objects ?? []).filter((entry) => findSame(changed, entry) !== undefined);
  const record: ReleaseRecord = {
    number: history.nextNumber,
    result: isReady ? 'good' : 'failed',
    origin: 'found',
    returnsTo: isReady ? returnedPosition(records, workloads) : undefined,
    time: new Date(nowMs).toISOString(),
    images: imagesIn(entries),
    imageSources: newest?.imageSources ?? {},
    objects: entries,
    kept: newest?.kept ?? [],
    before: isReady ? undefined : withoutRepeats([...(isPending(newest) ? (newest?.before ?? []) : []), ...earlier]),
    answered: [],
  };
  if (record.returnsTo !== undefined) withdrawAfter(history, record.returnsTo);
  history.add(record);
}

/** Recognizes a rollback that something else has made, such as `kubectl rollout undo`. */
function returnedPosition(records: readonly ReleaseRecord[], workloads: readonly Live[]): number | undefined {
  const hasSamePods = ({ objects }: ReleaseRecord) =>
    workloads.every((workload) =>
      equalJson(podSpecOf(workload, contentOf(findSame(objects, workload))), podSpecOf(workload, workload.live)),
    );
  const match = records.findLast((record) => record.result === 'good' && hasSamePods(record));
  return match === undefined || match === lastGood(records) ? undefined : positionOf(match);
}

export function withdrawAfter(history: History, position: number): void {
  for (const record of releasesAfter(history.records, position)) history.add({ ...record, result: 'withdrawn' });
}
