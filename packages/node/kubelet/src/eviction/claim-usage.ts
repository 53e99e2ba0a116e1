import { type Pod, quantityValue } from '@flotilla/api';
import { mebibytesQuantity } from '@flotilla/base';
import { significantFraction } from '../limits.ts';
import type { Machine } from '../node/machine.ts';
import { podUid } from '../pod-model/pod-state.ts';
import type { MeasuredVolume } from '../volumes/volume-usage.ts';

/** What a claim's volume takes of the node's disk, in bytes or inodes. */
export interface ClaimUsage {
  readonly used: number;
  /** The part of `used` that is beyond the claim's size. */
  readonly excess: number;
  /** Whether its growth has caused the shortage. Undefined if that is unknown, as after a restart of the kubelet. */
  readonly fillsDisk: boolean | undefined;
  readonly podUids: readonly string[];
  /** A sentence for the message of an evicted pod. */
  readonly message: string;
}

/** A claim has no size in inodes, so it may use the share of them that it has of the disk's bytes. */
export function claimUsage(
  { name, claim, usedBytes, inodesUsed, isOnNodeDisk }: MeasuredVolume,
  podUids: readonly string[],
  resource: 'ephemeral-storage' | 'inodes',
  { diskBytes, inodes }: Pick<Machine, 'diskBytes' | 'inodes'>,
  fillers?: ReadonlySet<string>,
): ClaimUsage | undefined {
  if (claim === undefined || !isOnNodeDisk) return undefined;
  const sizeBytes = quantityValue(claim.size);
  const used = resource === 'inodes' ? inodesUsed : usedBytes;
  const allowed = resource === 'inodes' ? (inodes * sizeBytes) / diskBytes : sizeBytes;
  const usedText = resource === 'inodes' ? `${inodesUsed} inodes` : mebibytesQuantity(usedBytes, Math.ceil);
  const message = `PersistentVolumeClaim ${claim.name} was using ${usedText}, its size is ${claim.size}. `;
  return { used, excess: Math.max(0, used - allowed), fillsDisk: fillers?.has(name), podUids, message };
}

interface DiskShortage {
  /** The pods that may be evicted, in Kubernetes' order. */
  readonly ranked: readonly Pod[];
  readonly claims: readonly ClaimUsage[];
  /** What evicting the pod would free. */
  usageOf(pod: Pod): number;
  readonly available: number;
  /** The threshold. */
  readonly least: number;
}

interface Victim {
  readonly pod: Pod;
  readonly message: string;
}

/** Chooses the pod to evict. An eviction frees nothing of a claim, so claims count only if no evictions can end the shortage. */
export function chooseVictim(shortage: DiskShortage): Victim | undefined {
  const { ranked, claims, usageOf } = shortage;
  if (claims.length === 0) return ranked[0] && { pod: ranked[0], message: '' };

  // The largest may be enough, which spares a pod that ranks before it but has its data in a claim.
  const [largest] = podsThatEndShortage(shortage).toSorted((a, b) => usageOf(b) - usageOf(a));
  return largest === undefined ? chooseToStopGrowth(shortage) : { pod: largest, message: '' };
}

/**
 * Chooses the pod to evict at a disk's default reserve: one that frees enough, or else one whose claim fills the disk.
 * Any other eviction would take a service down for nothing, as when the host's own files fill the disk.
 */
export function chooseUsefulVictim(shortage: DiskShortage): Victim | undefined {
  const { ranked, claims, usageOf, least } = shortage;
  const holders = ranked.filter((pod) => usageOf(pod) >= least * significantFraction);
  const [largest] = podsThatEndShortage({ ...shortage, ranked: holders }).toSorted((a, b) => usageOf(b) - usageOf(a));
  if (largest !== undefined) return { pod: largest, message: '' };
  return userOf(
    claims.filter(({ fillsDisk }) => fillsDisk),
    ranked,
  );
}

function userOf(claims: readonly ClaimUsage[], ranked: readonly Pod[]): Victim | undefined {
  for (const { podUids, message } of claims) {
    const pod = ranked.find((candidate) => podUids.includes(podUid(candidate)));
    if (pod !== undefined) return { pod, message };
  }
  return undefined;
}

/** The pods that Kubernetes would evict until the shortage ends. Empty if evicting all pods would not end it. */
function podsThatEndShortage({ ranked, usageOf, available, least }: DiskShortage): readonly Pod[] {
  let freed = 0;
  for (const [index, pod] of ranked.entries()) {
    freed += usageOf(pod);
    if (available + freed >= least) return ranked.slice(0, index + 1);
  }
  return [];
}

/**
 * The pods of a claim that fills the disk go first, then those of an oversized claim, unless another pod has taken more.
 * If such claims account for the shortage, pods that hold little are spared.
 */
function chooseToStopGrowth({ ranked, claims, usageOf, available, least }: DiskShortage): Victim | undefined {
  const significant = least * significantFraction;
  const largest = Math.max(significant, ...ranked.map(usageOf));
  const filling = claims.filter(({ fillsDisk }) => fillsDisk);
  const oversized = claims.filter(({ excess }) => excess >= largest).sort((a, b) => b.excess - a.excess);
  const user = userOf([...filling, ...oversized], ranked);
  if (user !== undefined) return user;

  // While the cause is unknown, any claim may be it. If the disk keeps filling, the cause becomes known.
  const blamed = claims.reduce((sum, { fillsDisk, excess, used }) => sum + (fillsDisk === false ? excess : used), 0);
  const isExplained = blamed >= significant && available + blamed >= least;
  const pod = ranked.find((candidate) => !isExplained || usageOf(candidate) >= significant);
  return pod && { pod, message: '' };
}
