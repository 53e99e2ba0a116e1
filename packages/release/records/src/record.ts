import { createHash } from 'node:crypto';
import type { KubernetesObject } from '@flotilla/api';
import { isWorkload, kindOf, type Named } from './objects.ts';

/** How many of the newest records are kept, apart from the last good one. */
const recordsKept = 10;

export const results = ['unfinished', 'good', 'failed', 'undone', 'withdrawn', 'removed'] as const;
/**
 * - `unfinished`: it is running, or was interrupted.
 * - `failed`: some of its changes are still in place. `undone`: it failed, and they were put back.
 * - `withdrawn`: it was good, until a rollback went to an earlier release.
 */
export type Result = (typeof results)[number];

/** Where an image comes from, by its reference in the files. An engine's name stands for the build of that engine. */
export type ImageSources = Readonly<Record<string, 'build' | 'docker' | 'podman' | 'registry'>>;

/** One version of an object. It is `withheld` if the record may not decide on its content. */
export interface Entry extends Named {
  readonly content: KubernetesObject | 'absent' | 'withheld';
  /** Of withheld content, so that a rollback can tell whether it would have changed. */
  readonly digest?: string | undefined;
  /** In `before`: a later version has run on a claim, so only a rollback may bring this one back. */
  readonly isHeld?: boolean | undefined;
}

/** An object that has left the files, but was not removed. */
export interface Kept extends Named {
  /** The workload that showed this need may be gone, so it is remembered. */
  readonly isNeededByClaim: boolean;
}

export interface ReleaseRecord {
  readonly number: number;
  readonly result: Result;
  /** `found` is a state that something else has made, such as kubectl or a user who may not write records. */
  readonly origin: 'release' | 'rollback' | 'found' | 'removal';
  /** The release whose objects this one has brought back. */
  readonly returnsTo?: number | undefined;
  readonly time: string;
  readonly user?: string | undefined;
  readonly commit?: string | undefined;
  /** Hashes of the remotes of the Git repository that has all the application's files. A remote itself may contain a token. */
  readonly remotes?: readonly string[] | undefined;
  readonly images: readonly string[];
  readonly imageSources: ImageSources;
  readonly objects: readonly Entry[];
  readonly kept: readonly Kept[];
  /** The identities of the objects that it has created, as opposed to adopted. A rollback removes only those. */
  readonly created: readonly string[];
  /** What must be put back to undo it, while it is unfinished or failed. A first release has nothing to go back to. */
  readonly before?: readonly Entry[] | undefined;
  /** The URLs that answered before it. */
  readonly answered: readonly string[];
  /** The endings of the Deployments that it removes, by their identities. */
  readonly endings?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** Whether changes of this release may be in place, although it has not succeeded. */
export function isPending(record: ReleaseRecord | undefined): boolean {
  return record?.result === 'unfinished' || record?.result === 'failed';
}

/** When the first of the newest releases began that have neither succeeded nor been put back. */
export function pendingSinceMs(records: readonly ReleaseRecord[]): number | undefined {
  const first = records[records.findLastIndex((record) => !isPending(record)) + 1];
  return first && Date.parse(first.time);
}

export function lastGood(records: readonly ReleaseRecord[]): ReleaseRecord | undefined {
  return records.findLast(({ result }) => result === 'good');
}

/** Without Jobs, which may be deleted once they have ended. */
export function lastingWorkloadsOf(record: ReleaseRecord | undefined): readonly Entry[] {
  return record?.objects.filter((entry) => isWorkload(entry) || kindOf(entry) === 'CronJob.batch') ?? [];
}

/** A release's place in the order of versions. A rollback has that of the release to which it returned. */
export function positionOf({ number, returnsTo }: ReleaseRecord): number {
  return returnsTo ?? number;
}

/** The good release before the one that runs. */
export function releaseBefore(records: readonly ReleaseRecord[], current: ReleaseRecord): ReleaseRecord | undefined {
  return lastGood(records.filter((record) => positionOf(record) < positionOf(current)));
}

/** The good releases that a return to this position withdraws. */
export function releasesAfter(records: readonly ReleaseRecord[], position: number): readonly ReleaseRecord[] {
  return records.filter((record) => record.result === 'good' && positionOf(record) > position);
}

/** The last good record and all later ones. The cluster's objects come from those. */
export function recordsInEffect(records: readonly ReleaseRecord[]): readonly ReleaseRecord[] {
  return records.slice(
    Math.max(
      0,
      records.findLastIndex(({ result }) => result === 'good'),
    ),
  );
}

export function hasServed({ result }: ReleaseRecord): boolean {
  return result === 'good' || result === 'withdrawn';
}

/** The release to which the newest record has tried to return, if that rollback was interrupted or put back. */
export function begunReturn(records: readonly ReleaseRecord[]): ReleaseRecord | undefined {
  const newest = records.at(-1);
  if (newest?.origin !== 'rollback' || !['unfinished', 'undone'].includes(newest.result)) return undefined;
  return records.findLast((record) => hasServed(record) && positionOf(record) === newest.returnsTo);
}

export function expiredRecords(records: readonly ReleaseRecord[]): readonly ReleaseRecord[] {
  const needed = [lastGood(records), begunReturn(records)];
  return records.slice(0, -recordsKept).filter((record) => !needed.includes(record));
}

export function contentOf(entry: Entry | undefined): KubernetesObject | undefined {
  return typeof entry?.content === 'object' ? entry.content : undefined;
}

export function digestOf(entry: Entry | undefined): string | undefined {
  const content = contentOf(entry);
  return content === undefined ? entry?.digest : createHash('sha256').update(JSON.stringify(content)).digest('hex');
}

/** Leaves out the other fields, because the argument may be a whole step. */
export function entryOf({ type, name, namespace }: Named, content: Entry['content']): Entry {
  const { group, version, kind, plural, namespaced } = type;
  return { type: { group, version, kind, plural, namespaced }, name, namespace, content };
}
