import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The root of the checkout (or of the installed package): `packages/cluster/dist/` is three levels below it. */
export const checkoutRoot = join(dirname(fileURLToPath(import.meta.url)), '../../..');

/** An installed package has what runs, but nothing to build it with; whoever updates it loses what else lies in its folder. */
const isInstalled = !existsSync(join(checkoutRoot, 'pnpm-workspace.yaml'));

/** Where a cluster lives unless `--state-dir` or `FLOTILLA_STATE_DIR` says otherwise. What root runs belongs to the machine. */
export const defaultStateDir = !isInstalled
  ? join(checkoutRoot, '.flotilla')
  : process.getuid?.() === 0
    ? '/var/lib/flotilla'
    : join(homedir(), '.flotilla');

/** What to type here to run this command again: a path from the working folder, unless it is installed. */
export function ownName(cwd: string): string {
  return isInstalled ? 'flotilla' : `./${relative(cwd, join(checkoutRoot, 'scripts', 'flotilla'))}`.replace(/^\.\/\.\./, '..');
}

/** The executable that daemons are started with. */
export const flotillaCommand: readonly [executable: string, ...args: string[]] = [
  process.execPath,
  join(checkoutRoot, 'packages/cli/bundle/main.js'),
];
