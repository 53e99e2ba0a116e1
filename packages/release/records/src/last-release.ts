import { type Persisted, releaseImagesAnnotation } from '@flotilla/api';
import type { Application } from './application.ts';
import { annotationOf } from './objects.ts';
import { type Result, results } from './record.ts';
import { numberOf, resultAnnotation } from './stored-record.ts';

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
