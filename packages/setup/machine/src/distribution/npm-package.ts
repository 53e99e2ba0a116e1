import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { defined } from '@flotilla/base';
import { checkoutRoot } from '@flotilla/cluster';

/**
 * Packs this installation with `npm pack`.
 * @param scratch a directory that the caller deletes
 * @returns the tarball's path
 */
export async function packInstallation(scratch: string): Promise<string> {
  // What npm prints differs between its major versions, so the tarball is found as the only file of a directory.
  const destination = mkdtempSync(join(scratch, 'pack-'));
  const flags = ['pack', '--ignore-scripts', '--loglevel=error', `--pack-destination=${destination}`];
  await promisify(execFile)('npm', flags, { cwd: checkoutRoot });
  return join(destination, defined(readdirSync(destination)[0], 'npm pack writes a tarball'));
}
