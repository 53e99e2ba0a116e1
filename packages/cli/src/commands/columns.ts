/**
 * Aligns columns as kubectl does: upper-case titles, three spaces between columns, and no trailing
 * spaces.
 * @param rows objects with the same keys, which are the titles
 */
export function renderColumns(rows: readonly Readonly<Record<string, string>>[]): string {
  const titles = Object.keys(rows[0] ?? {});
  return alignColumns([titles, ...rows.map((row) => titles.map((title) => row[title] ?? ''))]);
}

export function alignColumns(lines: readonly (readonly string[])[]): string {
  const widths = (lines[0] ?? []).map((_, column) => Math.max(...lines.map((line) => line[column]?.length ?? 0)));
  return lines
    .map((line) =>
      line
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join('   ')
        .trimEnd(),
    )
    .join('\n');
}
