import { resolve } from 'node:path';
import type { Reporter } from '@flotilla/backup';
import { isWithin } from '@flotilla/system';

/** @param destination a file, a repository or `-` */
export function warnOfUnsafePlace(destination: string, stateDir: string, reporter: Pick<Reporter, 'warn'>): void {
  const isPath = destination !== '-' && !destination.startsWith('s3:');
  if (isPath && isWithin(resolve(destination), resolve(stateDir)))
    reporter.warn(
      `${destination} is in the state directory, which "flotilla reset" and "flotilla down --wipe" delete; keep backups elsewhere`,
    );
}
