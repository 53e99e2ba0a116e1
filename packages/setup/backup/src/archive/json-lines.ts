import { createReadStream } from 'node:fs';
import { jsonText, parseJson } from '@flotilla/api';

export function jsonLine(value: object): Buffer {
  return Buffer.from(`${jsonText(value)}\n`);
}

/** Parses a JSON Lines file extracted from a backup. The lines are not validated against `T`. */
export async function* readJsonLines<T>(path: string): AsyncGenerator<T> {
  let rest = '';
  for await (const text of createReadStream(path, 'utf8')) {
    const lines = `${rest}${text}`.split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) yield parseJson(line) as T;
  }
}
