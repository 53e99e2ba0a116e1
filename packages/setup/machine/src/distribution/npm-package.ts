import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { checkoutRoot } from '@flotilla/cluster';

/**
 * Packs this installation with `npm pack`.
 * @param folder the destination directory
 * @returns the tarball's path
 */
export async function packOwn(folder: string): Promise<string> {
  const flags = ['pack', '--ignore-scripts', '--json', `--pack-destination=${folder}`];
  const { stdout } = await promisify(execFile)('npm', flags, { cwd: checkoutRoot, maxBuffer: 16 * 1_024 * 1_024 });
  // The cast follows the documented output of `npm pack --json`.
  const [{ filename }] = JSON.parse(stdout) as [{ readonly filename: string }];
  return join(folder, filename);
}
