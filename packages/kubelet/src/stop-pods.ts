import { join } from 'node:path';
import type { Clock } from '@flotilla/base';
import { stopAllContainers, unmountForeign } from '@flotilla/runtimes';
import { realPath } from './real-path.js';

/**
 * Ends every container of a root folder without asking anybody, and unmounts their volumes. Their records stay: the next kubelet finds them ended and
 * starts them again.
 * Containers whose records somebody deleted are ended too.
 * @param remove for a root folder that is about to be deleted: leaves no records elsewhere
 * @returns how many were running
 */
export async function stopPods(
  folder: string,
  { clock, remove = false }: { readonly clock: Clock; readonly remove?: boolean },
): Promise<number> {
  const rootDir = realPath(folder); // as the kubelet knows it
  const stopped = await stopAllContainers(rootDir, { clock, remove });
  for (const name of ['pods', 'plugins']) await unmountForeign(join(rootDir, name)); // whoever deletes the folder means the folder
  return stopped;
}
