/** The room that a cell takes in a row's grid of four columns. */
export interface CellSpan {
  readonly columns: number;
  readonly lines: number;
}

const gridColumns = 4;
/** What fits into one of them on a screen of 360 pixels. */
const columnCharacters = 12;
const linesMax = 4;
/** Must match the style sheet. */
const pixels = { line: 18, padding: 9 } as const;

/**
 * Lays out a row on a phone, where its cells flow over several lines. All rows get the same height, as the virtualized list requires.
 * @param widths the longest text of each cell, in characters
 */
export function phoneLayout(widths: readonly number[]): { readonly spans: readonly CellSpan[]; readonly rowPixels: number } {
  const spans = widths.map((width) => {
    const needed = Math.max(1, Math.ceil(width / columnCharacters));
    return { columns: Math.min(gridColumns, needed), lines: Math.min(linesMax, Math.ceil(needed / gridColumns)) };
  });

  let lines = 0;
  let free = 0;
  for (const span of spans) {
    if (span.columns > free) {
      lines += span.lines;
      free = gridColumns;
    }
    free -= span.columns;
  }
  return { spans, rowPixels: Math.max(1, lines) * pixels.line + pixels.padding };
}
