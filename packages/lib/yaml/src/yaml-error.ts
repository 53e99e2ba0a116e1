/** Invalid YAML. The message is one line, such as `yaml: line 3: unknown escape sequence`. */
export class YamlError extends Error {
  override readonly name = 'YamlError';
  /** The message without its prefix and line. */
  readonly reason: string;
  /** The index of the fault in the decoded text. */
  readonly offset: number;

  constructor(reason: string, text: string, offset: number) {
    super(`yaml: line ${lineAt(text, offset)}: ${reason}`);
    this.reason = reason;
    this.offset = offset;
  }
}

/** Returns the line of an offset in the text, counted from 1. */
export function lineAt(text: string, offset: number): number {
  let line = 1;
  for (let at = 0; at < Math.min(offset, text.length); at++) {
    const code = text.charCodeAt(at);
    if (code === 0x0a || (code === 0x0d && text.charCodeAt(at + 1) !== 0x0a)) line++;
  }
  return line;
}

/** `lineAt` for many offsets in one text. */
export function lineFinder(text: string): (offset: number) => number {
  const breaks = Array.from(text.matchAll(/\n|\r(?!\n)/g), ({ index }) => index);
  return (offset) => {
    let low = 0;
    let high = breaks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((breaks[middle] ?? 0) < offset) low = middle + 1;
      else high = middle;
    }
    return low + 1;
  };
}
