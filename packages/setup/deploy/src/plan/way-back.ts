import type { Persisted } from '@flotilla/api';
import { annotationOf, textAt } from '../objects.js';
import type { Observation } from '../wait/observe.js';
import type { Revision } from '../wait/revisions.js';

/**
 * On a workload, from the change of its template until a release succeeds: the revision to go back to, or `none`. With it,
 * a repetition or a second broken release still knows the way back.
 */
export const earlierRevisionAnnotation = 'flotilla.local/earlier-revision';
export const noRevision = 'none';

/** A container that has restarted this often may be ready only between two crashes. */
const suspectRestarts = 2;

/**
 * The revision to go back to if this release fails.
 * @param revisions oldest first
 * @returns its id, or `noRevision`
 */
export function revisionToReturnTo(
  live: Persisted,
  revisions: readonly Revision[],
  now: Pick<Observation, 'readiness' | 'pods'>,
  changesTemplate: boolean,
): string {
  const current = revisions.at(-1)?.id ?? noRevision;
  const recorded = annotationOf(live, earlierRevisionAnnotation);
  const isRolledOut = now.readiness.state === 'ready';

  if (recorded !== undefined) {
    // An earlier release did not finish. It may have been interrupted long ago, and its pods may have served since.
    const statuses = (now.pods ?? []).flatMap(({ status }) => status?.containerStatuses ?? []);
    const works = isRolledOut && statuses.every(({ restartCount }) => restartCount < suspectRestarts);
    return works && changesTemplate ? current : recorded;
  }
  if (isRolledOut) return current;

  // Another program may have begun a rollout, so prefer the oldest revision that is still in use.
  const inUse = ({ id, hasAvailablePods }: Revision) =>
    hasAvailablePods || textAt(live, 'status', 'currentRevision')?.endsWith(`-${id}`);
  return revisions.find(inUse)?.id ?? current;
}
