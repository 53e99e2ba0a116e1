import { compareText } from '@flotilla/base';

export interface LogLine {
  readonly pod: string;
  readonly container: string;
  /** As `sortableTime` returns it; empty for an error. */
  readonly time: string;
  readonly text: string;
}

/** Pads the fraction of an RFC 3339 time, whose trailing zeros a runtime may omit. */
export function sortableTime(time: string): string {
  const [seconds = '', fraction = ''] = time.slice(0, -1).split('.');
  return time === '' ? '' : `${seconds}.${fraction.padEnd(9, '0')}`;
}

/** Removes a terminal's control sequences, such as those for colors. */
export function plainText(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these sequences begin with the escape character
  return text.replace(/\x1b\[[0-?]*[ -/]*[@-~]/g, '');
}

/** Reads a line of a log that was requested with `timestamps=true`. */
export function parseLogLine(pod: string, container: string, line: string): LogLine {
  const [, time = '', text = line] = /^(\d{4}-\S+Z) (.*)$/s.exec(line) ?? [];
  return { pod, container, time: sortableTime(time), text: plainText(text) };
}

export function byTime(lines: readonly LogLine[]): readonly LogLine[] {
  return lines.toSorted((a, b) => compareText(a.time, b.time));
}

/** Joins overlapping readings of the same logs. A line that a container printed twice at the same time stays twice. */
export function mergeLines(first: readonly LogLine[], second: readonly LogLine[]): readonly LogLine[] {
  if (first.length === 0) return second;
  const keyOf = ({ pod, container, time, text }: LogLine) => `${pod}/${container} ${time} ${text}`;
  const keys = new Set(first.map(keyOf));
  return byTime([...first, ...second.filter((line) => !keys.has(keyOf(line)))]);
}

export function containing(lines: readonly LogLine[], search: string): readonly LogLine[] {
  const wanted = search.toLowerCase();
  return wanted === '' ? lines : lines.filter(({ text }) => text.toLowerCase().includes(wanted));
}
