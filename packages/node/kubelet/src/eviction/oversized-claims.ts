import { type Pod, quantityValue } from '@flotilla/api';
import { significantFraction } from '../limits.js';
import type { Machine } from '../node/machine.js';
import { podUid } from '../pod-model/pod-state.js';
import type { MeasuredVolume } from '../volumes/volume-usage.js';

/** A claim whose volume takes more of the node's disk than its size allows. */
export interface OversizedClaim {
  /** In bytes or inodes. */
  readonly excess: number;
  readonly podUids: readonly string[];
  /** A sentence for the message of an evicted pod. */
  readonly message: string;
}

/** A claim has no size in inodes, so it may use the share of them that it has of the disk's bytes. */
export function oversizedClaim(
  { claim, usedBytes, inodesUsed, isOnNodeDisk }: MeasuredVolume,
  podUids: readonly string[],
  resource: 'ephemeral-storage' | 'inodes',
  { diskBytes, inodes }: Pick<Machine, 'diskBytes' | 'inodes'>,
): OversizedClaim | undefined {
  if (claim === undefined || !isOnNodeDisk) return undefined;
  const sizeBytes = quantityValue(claim.size);
  const excess = resource === 'inodes' ? inodesUsed - (inodes * sizeBytes) / diskBytes : usedBytes - sizeBytes;
  const used = resource === 'inodes' ? `${inodesUsed} inodes` : `${Math.ceil(usedBytes / 2 ** 20)}Mi`;
  const message = `PersistentVolumeClaim ${claim.name} was using ${used}, its size is ${claim.size}. `;
  return excess > 0 ? { excess, podUids, message } : undefined;
}

interface DiskShortage {
  /** The pods that may be evicted, in Kubernetes' order. */
  readonly ranked: readonly Pod[];
  readonly claims: readonly OversizedClaim[];
  /** What evicting the pod would free. */
  usageOf(pod: Pod): number;
  readonly available: number;
  /** The threshold. */
  readonly least: number;
}

/**
 * Chooses the pod to evict. The pods of an oversized claim go first, unless another pod has taken more. That stops the
 * volume's growth but frees none of it, so if such claims account for the shortage, pods that hold little are spared.
 */
export function chooseVictim({
  ranked,
  claims,
  usageOf,
  available,
  least,
}: DiskShortage): { readonly pod: Pod; readonly message: string } | undefined {
  const significant = least * significantFraction;
  const largest = Math.max(significant, ...ranked.map(usageOf));
  for (const { excess, podUids, message } of claims.toSorted((a, b) => b.excess - a.excess)) {
    const pod = excess >= largest ? ranked.find((one) => podUids.includes(podUid(one))) : undefined;
    if (pod !== undefined) return { pod, message };
  }
  const excess = claims.reduce((sum, claim) => sum + claim.excess, 0);
  const isExplained = excess >= significant && available + excess >= least;
  const pod = ranked.find((one) => !isExplained || usageOf(one) >= significant);
  return pod && { pod, message: '' };
}
