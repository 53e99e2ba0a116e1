import { mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defined } from '@flotilla/base';
import { checkoutRoot } from '@flotilla/cluster';
import { runProgram } from '@flotilla/system';

const packTimeoutMs = 600_000;

/**
 * Packs this installation with `npm pack`.
 * @param scratch a directory that the caller deletes
 * @returns the tarball's path
 */
export async function packInstallation(scratch: string): Promise<string> {
  // What npm prints differs between its major versions, so the tarball is found as the only file of a directory.
  const destination = mkdtempSync(join(scratch, 'pack-'));
  const flags = ['pack', '--ignore-scripts', '--loglevel=error', `--pack-destination=${destination}`];
  await runProgram(['npm', ...flags], { cwd: checkoutRoot, timeoutMs: packTimeoutMs });
  return join(destination, defined(readdirSync(destination)[0], 'npm pack writes a tarball'));
}
