import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '@flotilla/base';
import { stopAllContainers, unmountBelow } from '@flotilla/runtimes';
import { PodLogs, standardPodLogsDir } from './logs/pod-logs.js';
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
  for (const name of ['pods', 'plugins']) await unmountBelow(join(rootDir, name)); // so that the directory can be moved or deleted
  if (remove) await new PodLogs(rootDir, standardPodLogsDir).removeByUid(await readdir(join(rootDir, 'pods')).catch(() => []));
  return stopped;
}
