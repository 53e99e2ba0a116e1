interface Dated {
  readonly revision?: number;
  readonly atMs?: number;
}

/** Sorts by revision. A change whose revision is unknown goes where its time belongs, and last if that is unknown too. */
export function newestFirst<T extends { readonly change: Dated }>(lines: readonly T[]): readonly T[] {
  let latestMs = 0;
  return lines
    .toSorted((a, b) => (a.change.revision ?? 0) - (b.change.revision ?? 0))
    .map((line) => {
      const { revision, atMs = 0 } = line.change;
      if (revision === undefined) return { line, atMs };
      latestMs = Math.max(latestMs, atMs);
      return { line, atMs: latestMs };
    })
    .sort((a, b) => a.atMs - b.atMs)
    .map(({ line }) => line)
    .reverse();
}
