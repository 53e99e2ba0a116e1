import { statfsSync } from 'node:fs';
import { defaultReserve, missingSpace, noSpace, spareSpace } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';

/**
 * Checks that a restored store fits beside the current one. The kubelet may be down, so its default thresholds apply.
 * @param hasKubelet whether disk pressure evicts pods here
 * @throws ConfigError
 */
export function requireRoomForStore(directory: string, bytes: number, hasKubelet: boolean, disk = statfsSync(directory)): void {
  const threshold = defaultReserve({ bytes: disk.blocks * disk.bsize, files: 0 });
  // A node that is already over its threshold loses nothing more, and its cluster needs the store.
  const protectsPods = hasKubelet && spareSpace(disk, threshold, 0).bytes >= 0;

  const missing = missingSpace({ bytes, files: 0 }, spareSpace(disk, protectsPods ? threshold : noSpace, 0));
  if (missing === undefined) return;

  const purpose = protectsPods ? " to stay above the node's eviction threshold" : '';
  throw new ConfigError(
    `no room for the snapshot in ${directory}: its disk needs at least ${missing} more${purpose}; free space there`,
  );
}
