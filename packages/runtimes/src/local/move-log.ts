import { readdirSync, renameSync, unlinkSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { pinLogDirectory } from '../pinned/log-directory.js';

/**
 * Rotates a log: renames it to `<file>.<UTC time>` and deletes the oldest rotated files.
 * @param filesMax the number of files to keep, including the new current one
 * @param rotation a counter that distinguishes rotations within one millisecond
 * @returns the rotated file's path
 */
export function moveLog(path: string, filesMax: number, rotation = 0): string {
  const stamp = new Date().toISOString().replace(/[-:.TZ]/g, '');
  const moved = `${path}.${stamp}-${String(rotation).padStart(6, '0')}`;
  pinLogDirectory(dirname(path)).useSync((dir) => {
    renameSync(dir.at(basename(path)), dir.at(basename(moved)));
    const prefix = `${basename(path)}.`;
    const rotated = readdirSync(dir.path)
      .filter((name) => name.startsWith(prefix))
      .sort();
    for (const name of rotated.slice(0, Math.max(0, rotated.length - (filesMax - 1)))) unlinkSync(dir.at(name));
  });
  return moved;
}
