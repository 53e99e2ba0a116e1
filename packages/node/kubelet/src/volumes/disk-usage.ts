import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { ContainerStats, DiskUsage } from '@flotilla/runtimes';

const run = promisify(execFile);

export const noDiskUsage: DiskUsage = { bytes: 0, files: 0 };

/** Disk usage of a container's writable layer. */
export async function writableLayerUsage({ written = noDiskUsage }: ContainerStats): Promise<DiskUsage> {
  return typeof written === 'string' ? { bytes: await directoryBytes(written), files: await directoryInodes(written) } : written;
}

/**
 * Disk usage of a directory, excluding other file systems mounted below it.
 * @returns 0 if the directory does not exist
 */
export function directoryBytes(folder: string): Promise<number> {
  return count('--block-size=1', folder);
}

export function directoryInodes(folder: string): Promise<number> {
  return count('--inodes', folder);
}

async function count(unit: string, folder: string): Promise<number> {
  const { stdout } = await run('du', ['--summarize', '--one-file-system', unit, folder]).catch(
    (error: { readonly code?: unknown; readonly stdout: string }) => {
      // du exits with 1 if files vanish during the scan, but prints a total.
      if (error.code === 1) return error;
      throw error;
    },
  );
  return Number.parseInt(stdout, 10) || 0;
}
