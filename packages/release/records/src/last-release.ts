import { ignoreNotFound, type Persisted, releaseImagesAnnotation, resourceTypes } from '@flotilla/api';
import type { Application } from './application.ts';
import { annotationOf } from './objects.ts';
import { type ReleaseRecord, type Result, results } from './record.ts';
import { ignoreForbidden, type Session } from './session.ts';
import { decodeRecord, numberOf, type PartName, recordName, resultAnnotation } from './stored-record.ts';

export interface LastRelease {
  readonly number: number;
  readonly result: Result | 'unreadable';
  /** When its record was stored. */
  readonly time: string | undefined;
  readonly hasImages: boolean;
}

/** Reads only the metadata of an application's records, so a caller need not load their content, which can be large. */
export function lastReleaseIn(application: Application, heads: readonly Persisted[]): LastRelease | undefined {
  const releases = heads.flatMap((head): LastRelease | [] => {
    const number = numberOf(application, head);
    if (number === undefined) return [];
    const result = results.find((known) => known === annotationOf(head, resultAnnotation)) ?? 'unreadable';
    const hasImages = annotationOf(head, releaseImagesAnnotation) !== '';
    return { number, result, time: head.metadata.creationTimestamp, hasImages };
  });
  return releases.sort((a, b) => a.number - b.number).at(-1);
}

/**
 * Reads only the record of the last good release, and as if it were not signed.
 * @param heads the metadata of the application's records
 * @returns undefined if there is none that the user may read, or if a later release has left changes
 * @throws if it is damaged, or the request fails
 */
export async function readRecordInPlace(
  { client, signal }: Pick<Session, 'client' | 'signal'>,
  application: Application,
  heads: readonly Persisted[],
): Promise<ReleaseRecord | undefined> {
  const inEffect = heads.filter((head) => annotationOf(head, resultAnnotation) !== 'undone');
  const last = lastReleaseIn(application, inEffect);
  if (last?.result !== 'good') return undefined;

  const read = ({ name, namespace }: PartName) =>
    client.resource(resourceTypes.secrets).get(name, { namespace, signal }).catch(ignoreNotFound).catch(ignoreForbidden);
  const head = await read({ namespace: application.namespace, name: recordName(application, last.number) });
  return head && (await decodeRecord(application, head, undefined, read)).record;
}
