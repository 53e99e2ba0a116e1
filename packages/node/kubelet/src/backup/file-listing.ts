import type { BigIntStats } from 'node:fs';
import { stat } from 'node:fs/promises';
import { pooledPathBytesMax } from './limits.js';
import { startProgram } from './programs.js';

/** One state of a regular file. Paths are relative to the volume, and Latin-1 strings, so that they can hold any bytes. */
export interface FileVersion {
  /** The inode number, ctime and size. No process can set a ctime, and each change of data, attributes or names updates it. */
  readonly key: string;
  readonly changedMs: number;
  /** The disk space that it occupies. */
  readonly bytes: number;
  /** Its hard links. */
  readonly paths: string[];
}

export const versionKey = /^\d+-\d+-\d+$/;
const record = /^(\d+) (\d+) (\d+)\.(\d{9})\d* (\d+) (\d+) (\d+) (.+)$/s;
/** tar reads exclusions line by line, and trims them. */
const cannotBeExcluded = /\n|[ \t\v\f\r]$/;

export function keyOfVersion({ ino, ctimeNs, size }: BigIntStats): string {
  return `${ino}-${ctimeNs}-${size}`;
}

/**
 * Lists the regular files that can be copied apart from their directory, with all their names. It may miss files, such as those
 * that it cannot read: tar archives or reports whatever is not listed.
 */
export async function listFiles(directory: string, signal: AbortSignal): Promise<readonly FileVersion[]> {
  const ownDevice = String((await stat(directory, { bigint: true })).dev);
  const tooDeep = ['-type', 'd', '-path', `${'?'.repeat(directory.length + pooledPathBytesMax)}*`, '-prune'];
  const print = ['-type', 'f', '-printf', '%D %i %C@ %s %b %n %P\\0'];
  const find = startProgram(['find', '-H', directory, '-xdev', ...tooDeep, '-o', ...print], signal);
  const files = new Map<string, FileVersion & { readonly links: number }>();
  let unfinished = '';
  for await (const chunk of find.stdout.setEncoding('latin1')) {
    const lines = `${unfinished}${chunk}`.split('\0');
    unfinished = lines.pop() ?? '';
    for (const line of lines) {
      const [, device, inode, seconds, nanoseconds, size, blocks, links, path = ''] = record.exec(line) ?? [];
      if (device !== ownDevice || path.length > pooledPathBytesMax || cannotBeExcluded.test(path)) continue;
      const key = `${inode}-${BigInt(`${seconds}${nanoseconds}`)}-${size}`;
      const changedMs = Number(`${seconds}.${nanoseconds}`) * 1_000;
      const file = files.get(key) ?? { key, changedMs, bytes: Number(blocks) * 512, links: Number(links), paths: [] };
      files.set(key, file);
      file.paths.push(path);
    }
  }
  await find.failure;
  signal.throwIfAborted();
  return [...files.values()].filter(({ paths, links }) => paths.length === links);
}

export function bytesOf(files: readonly FileVersion[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}
