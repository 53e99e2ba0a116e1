import { rmdir } from 'node:fs/promises';
import { hasCode } from '@flotilla/base';
import { noTimeout, runProgram } from '@flotilla/system';

/**
 * Deletes a directory tree, if it exists. Node.js' own `rm` queues a request for every file at once, and each other use of
 * the disk in this process, such as a pod's start or log, would wait behind them.
 */
export async function deleteTree(root: string): Promise<void> {
  try {
    await rmdir(root); // Most are missing or empty, and need no program.
  } catch (error) {
    if (!hasCode(error, 'ENOENT')) await runProgram(['rm', '-rf', '--', root], { timeoutMs: noTimeout });
  }
}
