import { binarySizeText } from '@flotilla/base';

/** Receives the messages of a long operation. */
export interface Reporter {
  /** Reports progress. It is called very often, so implementations must limit their output rate. */
  progress(text: string): void;
  step(text: string): void;
  warn(text: string): void;
}

export function sizeText(bytes: number): string {
  return binarySizeText(bytes, 1);
}

/** Passes chunks through, and reports their total size. */
export async function* reportBytes(source: AsyncIterable<Buffer>, what: string, reporter: Reporter): AsyncGenerator<Buffer> {
  let bytes = 0;
  for await (const chunk of source) {
    bytes += chunk.length;
    reporter.progress(`${what}: ${sizeText(bytes)}`);
    yield chunk;
  }
}

/** Replaces control characters in text from a node, such as a hook's output or a file name. */
export function printable(text: string): string {
  return String(text).replace(/\p{Cc}+/gu, ' ');
}
