import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import { noTimeout, runProgram, syncPaths } from '@flotilla/system';

const singleSyncsMax = 200;

/**
 * Writes a directory tree to disk. For many files one syncfs is far faster than an fsync each, but it also flushes what other programs
 * have written, which can stall a busy disk. Small trees, such as the images that every new cluster builds, avoid it.
 */
export async function syncTree(root: string): Promise<void> {
  const paths = await listSmallTree(root).catch(ignoreCodes('EACCES', 'ENOENT', 'ENAMETOOLONG'));
  // If syncing the files individually fails, fall back to syncfs, which does not need to open them.
  const isSynced =
    paths !== undefined &&
    (await syncPaths([...paths, dirname(root)]).then(
      () => true,
      () => false,
    ));
  if (!isSynced) await runProgram(['sync', '-f', '--', root], { timeoutMs: noTimeout });
}

async function listSmallTree(root: string): Promise<readonly string[] | undefined> {
  const dirs = [root];
  const files: string[] = [];
  for (const dir of dirs) {
    for (const entry of await readdir(dir, { withFileTypes: true })) {
      if (entry.isDirectory()) dirs.push(join(dir, entry.name));
      else if (entry.isFile()) files.push(join(dir, entry.name));
    }
    if (dirs.length + files.length > singleSyncsMax) return undefined;
  }
  return [...files, ...dirs];
}
