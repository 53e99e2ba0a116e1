/** What each pod has mounted. The Secret changes with the next release, but a pod keeps the files that it started with. */

import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import { writeFileAtomic } from '@flotilla/system';
import type { FileVersion } from './file-claims.ts';

export interface MountRecord {
  readonly volume: string;
  /** Its name among the unpacked archives. */
  readonly archive: string;
  /** Of a writable file. */
  readonly copy?: FileVersion & {
    /** That of the claim, relative to the kubelet's root. */
    readonly directory: string;
  };
}

const recordsName = 'compose-files';

export async function readRecords(podDir: string): Promise<readonly MountRecord[]> {
  const directory = join(podDir, recordsName);
  const names = (await readdir(directory).catch(ignoreCodes('ENOENT', 'ENOTDIR'))) ?? [];
  const texts = names
    .filter((name) => name.endsWith('.json'))
    .map((name) => readFile(join(directory, name), 'utf8').catch(ignoreCodes('ENOENT')));
  return (await Promise.all(texts)).flatMap((text) => (text === undefined ? [] : JSON.parse(text)));
}

export function writeRecord(podDir: string, record: MountRecord): void {
  writeFileAtomic(join(podDir, recordsName, `${record.volume}.json`), JSON.stringify(record), { directoryMode: 0o750 });
}

export function removeRecord(podDir: string, volume: string): Promise<void> {
  return rm(join(podDir, recordsName, `${volume}.json`), { force: true });
}
