import { type ProcessSpec, type StateDir, shellQuote } from '@flotilla/cluster';

/** What `--dry-run` prints after the checks. */
export function dryRunReport({ root }: StateDir, specs: readonly ProcessSpec[]): string {
  const commands = specs.map(({ component, args }) => [`flotilla ${component}`, ...args.map(shellQuote)].join(' \\\n    '));
  return [`[dry-run] Would store certificates and data in ${root}, and run:`, ...commands, '[dry-run] Nothing was changed'].join(
    '\n',
  );
}
