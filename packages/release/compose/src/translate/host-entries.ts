import { createHash } from 'node:crypto';
import { ConfigError } from '@flotilla/base';
import type { HostEntry, HostPath } from './facts.ts';

/** Files of the user's machine, with the owners and modes that they get in the cluster. */
export interface Selection {
  readonly source: HostPath;
  /** A file of size 0 is never read, so it need not exist. */
  readonly entries: readonly HostEntry[];
}

/** An entry's path, for a message. */
export function nameOf({ path }: Pick<HostEntry, 'path'>): string {
  return Buffer.from(path, 'latin1').toString();
}

/** A path in the encoding of entries. */
export function toEntryPath(path: string): string {
  return Buffer.from(path).toString('latin1');
}

/** An entry that the user's machine lacks, such as a mount point. */
export function madeEntry(path: string, type: 'file' | 'directory', mode: number): HostEntry {
  return { path: toEntryPath(path), type, mode, uid: 0, gid: 0, size: 0, mtimeMs: 0, ctimeMs: 0 };
}

export function bytesOf(entries: readonly HostEntry[]): number {
  return entries.reduce((sum, { size }) => sum + size, 0);
}

/** Covers everything but the times, so that a fresh clone changes nothing. */
export function idOf({ source, entries }: Selection): string {
  const hash = createHash('sha256');
  for (const entry of entries) {
    const { path, type, mode, uid, gid, size, target } = entry;
    hash.update(JSON.stringify([path, type, mode, uid, gid, size > 0 ? source.hashOf(entry) : target]));
  }
  return hash.digest('hex');
}

/** Whether a directory has files other than those that only make Git keep a directory. */
export function hasData({ entries, obstacle }: HostPath): boolean {
  return obstacle !== undefined || entries.some(isData);
}

export function isData({ path, type }: HostEntry): boolean {
  return type !== 'directory' && !/(^|\/)\.(git)?(keep|ignore)$/.test(path);
}

const smallFileBytesMax = 256 * 1_024;

/** The text of each readable file that may be a configuration or a key. */
export function smallFilesOf({ entries, obstacle, read }: HostPath): readonly string[] {
  const files = obstacle === undefined ? entries.filter(({ type, size }) => type === 'file' && size <= smallFileBytesMax) : [];
  return files.flatMap((file) => {
    try {
      return Buffer.concat([...read(file)]).toString();
    } catch (error) {
      // A container of the user's Docker may own the file, or be writing to it.
      if (error instanceof ConfigError) return [];
      throw error;
    }
  });
}
