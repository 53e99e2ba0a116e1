import { isRecord, type KubernetesObject } from '@flotilla/api';
import {
  contentOf,
  digestOf,
  type Entry,
  fieldAt,
  findSame,
  identityOf,
  imagesOf,
  isPending,
  isRestorable,
  nameIn,
  type ReleaseRecord,
} from '@flotilla/records';
import { changedPaths, changesUnder, describeChanges } from '../plan/changes.ts';
import { lastAppliedOf } from '../record/snapshot.ts';

/** What a release did to one object. Like a plan, it names fields and keys, and no value but replicas and images. */
export interface ObjectChange {
  /** `add`: it existed already, as after kubectl or a failed release. */
  readonly action: 'create' | 'add' | 'update' | 'remove';
  /** Such as `deployment/web`. */
  readonly object: string;
  readonly details: readonly string[];
  /** The images that the object did not have before. */
  readonly images: readonly string[];
}

/**
 * Compares a release with the last one before it that succeeded.
 * @param records those of the application, oldest first
 * @returns undefined if the record of that state is no longer kept, or cannot be read
 */
export function changesOf(
  home: string,
  records: readonly ReleaseRecord[],
  record: ReleaseRecord,
): readonly ObjectChange[] | undefined {
  const before = objectsBefore(records, record.number);
  if (before === undefined) return undefined;

  const changed = record.objects.flatMap((entry) => changeOf(home, findSame(before, entry), entry, record.created) ?? []);
  const removed = before.filter((entry) => !findSame(record.objects, entry) && !findSame(record.kept, entry));
  return [
    ...changed,
    ...removed.map((entry): ObjectChange => ({ action: 'remove', object: nameIn(home, entry), details: [], images: [] })),
  ];
}

function objectsBefore(records: readonly ReleaseRecord[], number: number): readonly Entry[] | undefined {
  if (number === 1) return [];
  const earlier = records.find((record) => record.number === number - 1);
  return earlier?.result === 'undone' || isPending(earlier) ? objectsBefore(records, number - 1) : earlier?.objects;
}

function changeOf(home: string, earlier: Entry | undefined, entry: Entry, created: readonly string[]): ObjectChange | undefined {
  const [before, after] = [contentOf(earlier), contentOf(entry)];
  const images = [...new Set(imagesOf(entry, after)).difference(new Set(imagesOf(entry, before)))];
  const object = nameIn(home, entry);
  if (earlier === undefined)
    return { action: created.includes(identityOf(entry)) ? 'create' : 'add', object, details: [], images };

  if (before === undefined || after === undefined)
    return digestOf(earlier) === digestOf(entry) ? undefined : { action: 'update', object, details: [], images: [] };

  // Controllers write into claims and Jobs, and an autoscaler sets replicas, which is not the release's doing.
  const [old, next] = isRestorable(entry) ? [before, after] : [manifestOf(before), manifestOf(after)];
  const namesReplicas = fieldAt(manifestOf(after), 'spec', 'replicas') !== undefined;
  const paths = changedPaths(old, next).filter((path) => namesReplicas || path.join('.') !== 'spec.replicas');
  const details = describeChanges(paths, old, next);
  // The checksum of its configuration is the only change of a workload that was restarted for a new value.
  if (details.length === 0 && changesUnder(paths, 'spec', 'template'))
    return { action: 'update', object, details: ['restarted'], images };
  return details.length === 0 ? undefined : { action: 'update', object, details, images };
}

function manifestOf(object: KubernetesObject): KubernetesObject {
  const applied = lastAppliedOf(object);
  return isRecord(fieldAt(applied, 'metadata')) ? (applied as KubernetesObject) : object; // The cast is safe, because it has metadata.
}
