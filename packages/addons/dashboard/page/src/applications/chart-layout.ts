const minuteMs = 60_000;
/** A chart spans at least this, so that one minute's bar is not a wall. */
const spanMinutesMin = 10;
/** A chart begins this long before the first request, which shows the release that led to it. */
const leadMinutes = 2;

/** The whole minutes from shortly before the first figure until now. */
export function timeRange(firstMs: number, nowMs: number): { readonly fromMs: number; readonly toMs: number } {
  const toMs = (Math.floor(nowMs / minuteMs) + 1) * minuteMs;
  const minutes = Math.max(spanMinutesMin, Math.ceil((toMs - firstMs) / minuteMs) + leadMinutes);
  // An even number, so that the label in the middle is a whole minute too.
  return { fromMs: toMs - 2 * Math.ceil(minutes / 2) * minuteMs, toMs };
}

/**
 * Moves labels apart, so that each can be read.
 * @param positions in ascending order
 * @returns positions at least `gap` apart, of which none is beyond `end`
 */
export function spread(positions: readonly number[], gap: number, end: number): readonly number[] {
  let previous = Number.NEGATIVE_INFINITY;
  return positions.map((position, index) => {
    const latest = end - gap * (positions.length - 1 - index);
    previous = Math.min(Math.max(position, previous + gap), latest);
    return previous;
  });
}
