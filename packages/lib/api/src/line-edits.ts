import { diffArrays } from 'diff';

export type LineEdit = readonly [mark: ' ' | '-' | '+', line: string];

/** Bounds the cost of one diff, because Myers' algorithm takes up to lines × edits steps. */
const stepsMax = 2_000_000;

/**
 * Returns every line of both texts, marked as kept, removed or added. If they differ too much,
 * everything between their common prefix and suffix is shown as removed and added.
 */
export function lineEdits(before: readonly string[], after: readonly string[]): LineEdit[] {
  const shortest = Math.min(before.length, after.length);
  let head = 0;
  while (head < shortest && before[head] === after[head]) head++;
  let tail = 0;
  while (tail < shortest - head && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  return [
    ...marked(' ', before.slice(0, head)),
    ...boundedDiff(before.slice(head, before.length - tail), after.slice(head, after.length - tail)),
    ...marked(' ', before.slice(before.length - tail)),
  ];
}

function boundedDiff(before: string[], after: string[]): LineEdit[] {
  const maxEditLength = Math.ceil(stepsMax / (before.length + after.length + 1));
  const changes = diffArrays(before, after, { maxEditLength });
  if (changes === undefined) return [...marked('-', before), ...marked('+', after)];
  return changes.flatMap(({ added, removed, value }) => {
    if (added) return marked('+', value);
    return marked(removed ? '-' : ' ', value);
  });
}

function marked(mark: LineEdit[0], lines: readonly string[]): LineEdit[] {
  return lines.map((line) => [mark, line]);
}
