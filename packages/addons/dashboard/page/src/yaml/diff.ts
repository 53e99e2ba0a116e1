import { lineEdits } from '@flotilla/api/line-edits';

export interface DiffLine {
  readonly sign: ' ' | '+' | '-';
  readonly text: string;
}

/** A line diff with `context` unchanged lines around each change. */
export function diffLines(before: string, after: string, context = 3): readonly DiffLine[] {
  const lines = lineEdits(before.split('\n'), after.split('\n')).map(([sign, text]) => ({ sign, text }));
  const near = (index: number) => lines.slice(Math.max(0, index - context), index + context + 1).some(({ sign }) => sign !== ' ');
  return lines.filter((_, index) => near(index));
}
