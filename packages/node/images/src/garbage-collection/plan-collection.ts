/** The image garbage collection settings of KubeletConfiguration. */
export interface CollectionPolicy {
  /** The disk usage at which garbage collection starts; 100 disables it. Default: 85. */
  readonly imageGCHighThresholdPercent: number;
  /** The disk usage that garbage collection frees down to. Default: 80. */
  readonly imageGCLowThresholdPercent: number;
  /** Images younger than this are kept. Default: 2 minutes. */
  readonly imageMinimumGCAgeMs: number;
  /** Images unused for longer are deleted regardless of disk usage. 0 disables this. */
  readonly imageMaximumGCAgeMs: number;
  /** If set, only images with these IDs are deleted. */
  readonly only?: ReadonlySet<string>;
  /** Images with these IDs are never deleted. */
  readonly except?: ReadonlySet<string> | undefined;
}

/** Some images, to be deleted unless a container uses them. */
export interface ImageSelection {
  readonly ids: ReadonlySet<string>;
  /** Whether those below the minimum age are deleted too. */
  readonly includesRecent: boolean;
}

/** The policy for disk pressure: deletes the selected unused images, by default all that have reached the minimum age. */
export function diskPressurePolicy(policy: CollectionPolicy, selection?: ImageSelection): CollectionPolicy {
  const all = { ...policy, imageGCHighThresholdPercent: 0, imageGCLowThresholdPercent: 0 };
  if (selection === undefined) return all;
  return { ...all, only: selection.ids, ...(selection.includesRecent && { imageMinimumGCAgeMs: 0 }) };
}

export interface CollectionCandidate {
  readonly id: string;
  readonly sizeBytes: number;
  readonly addedMs: number;
  /** 0 if the image was never used. */
  readonly lastUsedMs: number;
}

export interface Disk {
  readonly capacityBytes: number;
  readonly availableBytes: number;
}

export interface CollectionPlan {
  /** Image IDs, in deletion order. */
  readonly remove: readonly string[];
  readonly freedBytes: number;
  /** The bytes to free to reach the low threshold; 0 below the high threshold. */
  readonly wantedBytes: number;
}

/**
 * Selects the unused images to delete, least recently used first, until disk usage reaches the low
 * threshold. As in Kubernetes, an image counts with its full size even if it shares layers.
 */
export function planCollection(
  unused: readonly CollectionCandidate[],
  disk: Disk,
  policy: CollectionPolicy,
  nowMs: number,
  hasExpired = (expiryMs: number) => expiryMs < nowMs,
): CollectionPlan {
  const { imageGCHighThresholdPercent: high, imageGCLowThresholdPercent: low, imageMinimumGCAgeMs, imageMaximumGCAgeMs } = policy;
  const selected = unused.filter(({ id }) => (policy.only?.has(id) ?? true) && !policy.except?.has(id));
  const oldestFirst = selected.sort((a, b) => a.lastUsedMs - b.lastUsedMs || a.addedMs - b.addedMs);
  const isTooOld = (image: CollectionCandidate) =>
    imageMaximumGCAgeMs > 0 && hasExpired(Math.max(image.lastUsedMs, image.addedMs) + imageMaximumGCAgeMs);
  const remove = oldestFirst.filter(isTooOld);
  let availableBytes = disk.availableBytes + totalBytes(remove);
  const usedPercent = 100 - Math.floor((availableBytes * 100) / disk.capacityBytes);
  const wantedBytes =
    usedPercent < high || high === 100 ? 0 : Math.floor((disk.capacityBytes * (100 - low)) / 100) - availableBytes;
  const enoughBytes = availableBytes + wantedBytes;
  for (const image of oldestFirst) {
    if (availableBytes >= enoughBytes) break;
    // An image that is dated far in the future is not new: the clock was set back.
    if (remove.includes(image) || Math.abs(nowMs - image.addedMs) < imageMinimumGCAgeMs) continue;
    remove.push(image);
    availableBytes += image.sizeBytes;
  }
  return { remove: remove.map(({ id }) => id), freedBytes: totalBytes(remove), wantedBytes };
}

function totalBytes(images: readonly CollectionCandidate[]): number {
  return images.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}
