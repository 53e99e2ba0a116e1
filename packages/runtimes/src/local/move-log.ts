import { readdirSync, renameSync, unlinkSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { pinLogDirectory } from '../pinned/log-directory.js';

/**
 * Gives a log that is long enough another name, `<file>.<UTC time>`, and removes the oldest of such files.
 * @param filesMax how many files there may be with the one that begins now
 * @param rotation how often it was done before: tells files of one millisecond apart
 * @returns the new name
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
