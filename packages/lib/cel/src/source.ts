export const noOffset = -1;

/** A compile error at one position in an expression. */
export interface Issue {
  /** The position in UTF-16 code units, or `noOffset` for the whole expression. */
  readonly offset: number;
  readonly message: string;
}

/** An expression failed to parse or type-check. */
export class CelCompileError extends Error {
  override readonly name = 'CelCompileError';

  /** @param issues sorted by offset */
  constructor(source: string, issues: readonly Issue[]) {
    const texts = issues.slice(0, shownIssuesMax).map((issue) => issueText(source, issue));
    const more = issues.length - shownIssuesMax;
    super([...texts, ...(more > 0 ? [`${more} more errors were truncated`] : [])].join('\n'));
  }
}

/** The maximum number of errors that cel-go prints. Each includes its whole source line. */
const shownIssuesMax = 100;

/**
 * Formats an error as cel-go does, with the source line and a caret under the position:
 * ```
 * ERROR: <input>:1:5: undefined field 'x'
 *  | self.x
 *  | ....^
 * ```
 */
function issueText(source: string, { offset, message }: Issue): string {
  if (offset === noOffset) return `ERROR: <input>:-1:0: ${message}`;
  const start = offset === 0 ? 0 : source.lastIndexOf('\n', offset - 1) + 1;
  const end = source.indexOf('\n', offset);
  const line = source.slice(0, start).split('\n').length;
  const text = source.slice(start, end < 0 ? source.length : end).replaceAll('\t', ' ');
  const under = dots(source.slice(start, offset));
  const mark = (source.codePointAt(offset) ?? 0) > 0x7f ? '\uff3e' : '^';
  return `ERROR: <input>:${line}:${under.length + 1}: ${message}\n | ${text}\n | ${under}${mark}`;
}

/** Returns the padding before the caret in an error message: one dot per character, full-width for non-ASCII characters. */
function dots(text: string): string {
  if (!/[^\0-\x7f]/.test(text)) return '.'.repeat(text.length);
  return [...text].map((character) => ((character.codePointAt(0) ?? 0) > 0x7f ? '\uff0e' : '.')).join('');
}
