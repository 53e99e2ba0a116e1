/** An amount of a disk's two resources. `files` counts inodes. */
export interface DiskSpace {
  readonly bytes: number;
  readonly files: number;
}

export const noSpace: DiskSpace = { bytes: 0, files: 0 };

/** One of a node's file systems. */
export interface DiskRoom {
  /** Its device number. Absent if it is unknown. */
  readonly device?: number;
  /** The kubelet evicts pods once less than this is free. */
  readonly reserved: DiskSpace;
  /** What a new copy may use. Negative if the disk is already too full. */
  readonly spare: DiskSpace;
}

/** The response of the kubelet's `/volumeBackups/room`, for the volumes that are about to be copied to its node. */
export interface NodeRoom {
  /** Unfinished copies of those volumes count as spare, because a new copy deletes them first. */
  readonly volumes: DiskRoom;
  readonly images: DiskRoom;
  /** Those of the volumes that already have a directory. */
  readonly present: readonly string[];
}

/** What a copy leaves free beyond the eviction thresholds, for the pods that write meanwhile: the amount or the fraction, whichever is less. */
const margin = { bytes: 2 ** 30, files: 20_000, fraction: 0.05 } as const;

/** A copy that has begun may use half of the margin, so that a small error in its estimated size does not end it. */
export const runningMarginShare = 0.5;

/**
 * @param disk the result of `statfs`
 * @param marginShare how much of the margin must stay free
 */
export function spareSpace(
  disk: Readonly<Record<'bavail' | 'blocks' | 'bsize' | 'ffree' | 'files', number>>,
  reserved: DiskSpace,
  marginShare = 1,
): DiskSpace {
  const spare = (resource: keyof DiskSpace, free: number, capacity: number) => {
    // A file system without a fixed limit reports a capacity of 0, as btrfs does for inodes.
    if (capacity === 0) return Number.MAX_SAFE_INTEGER;
    return Math.floor(free - reserved[resource] - marginShare * Math.min(margin[resource], margin.fraction * capacity));
  };
  return {
    bytes: spare('bytes', disk.bavail * disk.bsize, disk.blocks * disk.bsize),
    files: spare('files', disk.ffree, disk.files),
  };
}

/**
 * What the kubelet's default eviction thresholds keep free on a disk of this capacity: enough for the store, and for a database's
 * recovery. A very small disk keeps Kubernetes' shares.
 */
export function defaultReserve({ bytes, files }: DiskSpace): DiskSpace {
  return { bytes: Math.min(256 * 2 ** 20, 0.1 * bytes), files: Math.min(10_000, 0.05 * files) };
}

export function totalSpace(amounts: readonly DiskSpace[]): DiskSpace {
  return amounts.reduce((sum, { bytes, files }) => ({ bytes: sum.bytes + bytes, files: sum.files + files }), noSpace);
}

/** @returns what the user must free, such as "12 MiB" or "300 inodes"; undefined if the copy fits */
export function missingSpace(needed: DiskSpace, spare: DiskSpace): string | undefined {
  const missing = [];
  if (needed.bytes > spare.bytes) missing.push(`${Math.ceil((needed.bytes - spare.bytes) / 2 ** 20)} MiB`);
  if (needed.files > spare.files) missing.push(`${needed.files - spare.files} inodes`);
  return missing.length === 0 ? undefined : missing.join(' and ');
}
