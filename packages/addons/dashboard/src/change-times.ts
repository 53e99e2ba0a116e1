import { timeLookupsMax } from './limits.ts';
import { lastWriteMs, type ObjectChange } from './object-changes.ts';

/** The accuracy of a revision's time: the longest interval between renewals of the cluster's Leases. */
const accuracyMs = 10_000;

/**
 * Estimates the times of the changes that left none in their objects, such as deletions. It bisects, so that a burst of
 * changes costs a few lookups. A change gets no time if its lookup fails or exceeds `timeLookupsMax`; the newest go first.
 * @param timeOf a revision's time, up to `accuracyMs` early
 */
export async function estimateTimes(
  changes: readonly ObjectChange[],
  sinceMs: number,
  timeOf: (revision: number) => Promise<number | undefined>,
): Promise<ReadonlyMap<ObjectChange, number>> {
  const times = new Map<ObjectChange, number>();
  let lookups = 0;
  const lookUp = async (revision: number) => (++lookups > timeLookupsMax ? undefined : timeOf(revision).catch(() => undefined));
  const estimate = async (part: readonly ObjectChange[], fromMs: number, toMs: number): Promise<void> => {
    const middle = part.length >> 1;
    const change = part[middle];
    if (change?.revision === undefined) return;
    const isNarrow = toMs - fromMs <= accuracyMs;
    const atMs = change.atMs ?? (isNarrow ? fromMs : await lookUp(change.revision));
    if (atMs !== undefined) times.set(change, atMs);
    await estimate(part.slice(middle + 1), atMs ?? fromMs, toMs);
    await estimate(part.slice(0, middle), fromMs, atMs ?? toMs);
  };
  const ordered = changes.filter(({ revision }) => revision !== undefined).sort((a, b) => (a.revision ?? 0) - (b.revision ?? 0));
  await estimate(ordered, sinceMs, Infinity);

  // An estimate is early, so it may precede the exact time of an earlier change, or of an earlier write to its object.
  let previousMs = sinceMs;
  for (const change of ordered.filter((one) => times.has(one))) {
    previousMs = change.atMs ?? Math.max(previousMs, times.get(change) ?? 0, lastWriteMs(change.after ?? change.before));
    times.set(change, previousMs);
  }
  return times;
}
