import type { StatsFs } from 'node:fs';

/** Somewhat below the 85 % at which kubelets delete images, because a run writes several GiB. */
const usedPercentMax = 80;

/** Warns about a nearly full disk. Kubelets on simulated machines keep the default thresholds, and see this disk as their own. */
export function diskWarning(directory: string, { blocks, bavail }: Pick<StatsFs, 'blocks' | 'bavail'>): string | undefined {
  const usedPercent = Math.ceil((100 * (blocks - bavail)) / blocks);
  return usedPercent > usedPercentMax
    ? `Warning: the disk of ${directory} is ${usedPercent} % full. From 85 %, tests with machines fail, because their kubelets delete images. Free some space, or set TMPDIR to another disk.`
    : undefined;
}
