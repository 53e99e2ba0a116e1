import type { StateDir } from '../state-dir.js';
import type { ProcessSpec } from '../topology/process-spec.js';
import { shellQuote } from '../verbs/env/index.js';

/** What `--dry-run` prints after the checks. */
export function dryRunReport({ root }: StateDir, specs: readonly ProcessSpec[]): string {
  const commands = specs.map(({ component, args }) => [`flotilla ${component}`, ...args.map(shellQuote)].join(' \\\n    '));
  return [`[dry-run] Would store certificates and data in ${root}, and run:`, ...commands, '[dry-run] Nothing was changed'].join(
    '\n',
  );
}
