import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** What an image has at a path, as its containers see it; empty where there is no plain file. @param layers folders, the lowest first */
export function readImageFile(layers: readonly string[], path: string): string {
  for (const layer of [...layers].reverse()) {
    const entry = lstatSync(join(layer, path), { throwIfNoEntry: false });
    if (entry === undefined) continue;
    return entry.isFile() ? readFileSync(join(layer, path), 'utf8') : ''; // a device stands for a deleted file; links are not followed
  }
  return '';
}
