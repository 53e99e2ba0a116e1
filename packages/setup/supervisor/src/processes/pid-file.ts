import { writeFileSync } from 'node:fs';
import type { Clock, Logger } from '@flotilla/base';
import { isAlive, type ProcessIdentity } from '@flotilla/cluster';
import { isDiskFull } from '@flotilla/system';

const retryMs = 1_000;

/** Writes the pid file with which a later supervisor finds a leftover process. */
export function writePidFile(
  file: string,
  identity: ProcessIdentity,
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
): void {
  const attempt = () => writeFileSync(file, JSON.stringify(identity));
  // On a full disk, retry in the background instead of failing. The process must still run, especially the
  // kubelet, which frees space.
  const retry = () => {
    try {
      if (isAlive(identity)) attempt();
    } catch (error) {
      if (isDiskFull(error)) clock.after(retryMs, retry);
      else log.warn({ err: error, file }, 'failed to write a pid file');
    }
  };
  try {
    attempt();
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    log.warn({ err: error, file }, 'failed to write a pid file; retrying until the disk has space');
    clock.after(retryMs, retry);
  }
}
