import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '@flotilla/base';
import { closeToOthers, closeVolumesDirectory, isLink, isOpenToOthers, sharedVolumesDirectory } from '@flotilla/system';

/** Their contents are open to every user of a container, or are keys. */
const privateNames = ['pods', 'plugins', 'host', 'runtimes', 'pki'];

/**
 * Keeps the machine's other users away from the pods' volumes and the node's keys. The root directory itself keeps its mode,
 * because it may have other uses. A failure is only logged, because stopping the node would close nothing.
 */
export function closeRootDir(rootDir: string, log: Logger): void {
  const attempt = (path: string, close: () => void) => {
    try {
      close();
    } catch (err) {
      log.error({ err, path }, 'failed to close a directory to the other users of this machine; give it mode 700');
    }
  };

  const isOpen = isOpenToOthers(rootDir);
  for (const path of privateNames.map((name) => join(rootDir, name)))
    attempt(path, () => {
      if (isOpen) mkdirSync(path, { recursive: true, mode: 0o700 });
      if (isOpenToOthers(path)) closeToOthers(path);
    });

  const volumes = join(rootDir, 'volumes');
  attempt(volumes, () => {
    if (isOpen && !isLink(volumes)) mkdirSync(volumes, { recursive: true, mode: 0o700 });
    closeVolumesDirectory(rootDir);
    if (sharedVolumesDirectory(rootDir) !== undefined)
      throw new Error('it has other files too, so its mode is left to its owner');
  });
}
