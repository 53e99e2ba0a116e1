import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, relative } from 'node:path';
import { checkoutRoot } from '@flotilla/system';

export { checkoutRoot };

/**
 * Whether this is an installed package. It has no build tools, and an update deletes any other
 * files in its directory.
 */
const isInstalled = !existsSync(join(checkoutRoot, 'pnpm-workspace.yaml'));

/**
 * The state directory unless `--state-dir` or `FLOTILLA_STATE_DIR` is set. Root's is system-wide.
 */
export const defaultStateDir = isInstalled ? installedStateDir() : join(checkoutRoot, '.flotilla');

function installedStateDir(): string {
  return process.getuid?.() === 0 ? '/var/lib/flotilla' : join(homedir(), '.flotilla');
}

/**
 * The command name to show in hints: `flotilla` if installed, otherwise a path relative to `cwd`.
 */
export function cliCommandName(cwd: string): string {
  return isInstalled ? 'flotilla' : `./${relative(cwd, join(checkoutRoot, 'scripts', 'flotilla'))}`.replace(/^\.\/\.\./, '..');
}

/** The executable that daemons are started with. */
export const flotillaCommand: readonly [executable: string, ...args: string[]] = [
  process.execPath,
  join(checkoutRoot, 'packages/cli/bundle/main.js'),
];
