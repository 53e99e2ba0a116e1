import type { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';

/** Calls `take` with each non-blank line as soon as its newline arrives. */
export function onLines(source: Readable, take: (line: string) => void): void {
  const decoder = new StringDecoder('utf8');
  let begun = '';
  source.on('data', (chunk: Buffer) => {
    const text = decoder.write(chunk);
    let start = 0;
    for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', start)) {
      const line = begun + text.slice(start, end);
      begun = '';
      start = end + 1;
      if (line.trim() !== '') take(line);
    }
    begun += text.slice(start);
  });
}
