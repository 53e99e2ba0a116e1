import { defined } from '@flotilla/base';
import { withRemoteCluster } from '@flotilla/machine';
import type { DryRunFlags } from './operation-flags.js';

/**
 * Runs `flotilla ARGS…` on the first control plane of `--filename`, and prints its output.
 * @returns the exit code
 */
export async function runOverSsh(filename: string, { dryRun }: DryRunFlags, args: readonly string[]): Promise<number> {
  const output = await withRemoteCluster(filename, console.log, ({ file, flotilla }) =>
    flotilla(defined(file.controlPlanes[0], 'a cluster file has a control plane'), dryRun ? [...args, '--dry-run'] : args),
  );
  // The steps were printed as they ran.
  process.stdout.write(output.replaceAll(/^\[.*\n/gm, ''));
  return 0;
}
