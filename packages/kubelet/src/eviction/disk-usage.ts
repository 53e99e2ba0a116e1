import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { ContainerStats, DiskUse } from '@flotilla/runtimes';

const run = promisify(execFile);

export const noDiskUse: DiskUse = { bytes: 0, files: 0 };

/** What a container has written into its own root. */
export async function writtenBy({ written = noDiskUse }: ContainerStats): Promise<DiskUse> {
  return typeof written === 'string' ? { bytes: await bytesIn(written), files: await filesIn(written) } : written;
}

/** Without what is mounted there. @returns 0 for a folder that is not there */
export function bytesIn(folder: string): Promise<number> {
  return count('--block-size=1', folder);
}

export function filesIn(folder: string): Promise<number> {
  return count('--inodes', folder);
}

async function count(unit: string, folder: string): Promise<number> {
  const { stdout } = await run('du', ['--summarize', '--one-file-system', unit, folder]).catch((error: { stdout?: string }) => ({
    stdout: error.stdout ?? '', // files that went away meanwhile make it complain
  }));
  return Number.parseInt(stdout, 10) || 0;
}
