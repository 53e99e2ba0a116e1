import { withRemoteCluster } from '@flotilla/machine';
import { chooseControlPlane } from '@flotilla/machine/internal/change-machines.js';
import type { DryRunFlags } from './operation-flags.js';

/**
 * Runs `flotilla ARGS…` on the first reachable control plane of `--filename`, and prints its output.
 * @returns the exit code
 */
export async function runOverSsh(filename: string, { dryRun }: DryRunFlags, args: readonly string[]): Promise<number> {
  const output = await withRemoteCluster(filename, console.log, async (cluster) =>
    cluster.flotilla(await chooseControlPlane(cluster), dryRun ? [...args, '--dry-run'] : args),
  );
  // The steps were printed as they ran.
  process.stdout.write(output.replaceAll(/^\[.*\n/gm, ''));
  return 0;
}
