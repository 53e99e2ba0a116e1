import type { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { LineSplitter } from '@flotilla/base';

/** Calls `take` with each non-blank line as soon as its newline arrives. */
export function onLines(source: Readable, take: (line: string) => void): void {
  const decoder = new StringDecoder('utf8');
  const splitter = new LineSplitter();
  source.on('data', (chunk: Buffer) => {
    for (const line of splitter.push(decoder.write(chunk))) if (line.trim() !== '') take(line);
  });
}
