import { execFile } from 'node:child_process';
import { rmdir } from 'node:fs/promises';
import { promisify } from 'node:util';
import { hasCode } from '@flotilla/base';

/**
 * Deletes a directory tree, if it exists. Node.js' own `rm` queues a request for every file at once, and each other use of
 * the disk in this process, such as a pod's start or log, would wait behind them.
 */
export async function deleteTree(root: string): Promise<void> {
  try {
    await rmdir(root); // Most are missing or empty, and need no program.
  } catch (error) {
    if (!hasCode(error, 'ENOENT')) await promisify(execFile)('rm', ['-rf', '--', root]);
  }
}
