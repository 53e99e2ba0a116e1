import { equalJson, type KubernetesObject, type Persisted } from '@flotilla/api';
import { findSame, imagesOf, isRestorable, isWorkload, kindOf, type Named, podSpecOf, withoutRepeats } from '../objects.js';
import { changesRecord } from '../plan/changes.js';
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
  // A forged record could name a claim as another kind, or one object a second time under a namespace that it does not have.
  const isGenuine = ({ type, namespace, live }: Live) => live.kind === type.kind && live.metadata.namespace === namespace;
  const existing = (await readAll(session, named)).filter((object) => belongsTo(object.live, application) && isGenuine(object));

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
  return !changesRecord(a, b);
}

/**
 * Adds a record, in memory, for a state that no record has: one made by kubectl, by Flotilla 0.9, or by a user who may not
 * write records. A rollback can then return to it, or from it.
 * @param objects the application's objects in the cluster, including those that a release is about to adopt
 */
export function recordWhatIsFound(history: History, objects: readonly Live[], nowMs: number): void {
  const { records, newest } = history;
  const good = lastGood(records);
  const changed = objects.filter((object) => isRestorable(object) && isUnrecorded(history, object));
  if (changed.length === 0) return;

  const workloads = objects.filter(isWorkload);
  const isReady = changed.filter(isWorkload).every((workload) => readinessOf(workload, workload.live).state === 'ready');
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
    created: [],
    answered: [],
  };
  if (record.returnsTo !== undefined) withdraw(history, releasesAfter(records, record.returnsTo));
  history.add(record);
}

function isUnrecorded({ records, application }: History, object: Live): boolean {
  const inEffect = recordsInEffect(records);
  const entriesIn = (some: readonly ReleaseRecord[]) =>
    some.flatMap(({ objects, before = [] }) => [findSame(objects, object) ?? [], findSame(before, object) ?? []].flat());
  const pending = isPending(records.at(-1)) ? entriesIn(inEffect.filter(isPending)) : [];
  const versions = [...entriesIn(inEffect.filter(({ result }) => result === 'good')), ...pending];
  // An application begins with its first workload. After that, whatever it adopts has been part of it without a record.
  if (versions.length === 0)
    return isWorkload(object) || (lastGood(records) !== undefined && !belongsTo(object.live, application));

  // Whoever may write a Secret may write records too.
  if (kindOf(object) === 'Secret' || versions.some(({ content }) => content === 'withheld')) return false;
  // If the plan could not have the API check an object, as in a new namespace, the record has only its manifest.
  const isOnlyPlanned = pending.some((entry) => contentOf(entry) !== undefined && lastAppliedOf(contentOf(entry)) === undefined);
  return !isOnlyPlanned && !versions.some((entry) => isSameVersion(object, contentOf(entry), object.live));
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

export function withdraw(history: History, records: readonly ReleaseRecord[]): void {
  for (const record of records) history.add({ ...record, result: 'withdrawn' });
}
