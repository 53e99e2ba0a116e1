import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord, quantityValue } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { pathExists } from '@flotilla/system';

/** A marker file in the root directory. With it, the node enforces its reservations by default. */
export const enforcementMarker = 'enforce-allocatable';
/** With this marker, `--default-reserved-memory` applies. */
export const reservationMarker = 'reserve-memory';
/** With this marker, a `hostPath` PersistentVolume that has mount options is not mounted. */
export const mountOptionsMarker = 'check-mount-options';

export const legacyAllocatableWarning =
  'this node keeps a behavior of an earlier release: pods can use the memory and PIDs that are reserved. To disable it, set --enforce-node-allocatable=pods and restart the kubelet';

/** Whether a kubelet has already used this root directory. */
export function isUsedRootDir(rootDir: string): boolean {
  return ['pods', 'runtimes', 'cri.json'].some((name) => existsSync(join(rootDir, name)));
}

/**
 * Whether the node has reservations, comes from a release that did not enforce them, and has not opted in since.
 * @param fields the KubeletConfiguration's, with flags applied
 */
export function keepsReservationsUnenforced(rootDir: string, fields: Readonly<Record<string, unknown>>): boolean {
  const reserves = [fields['systemReserved'], fields['kubeReserved']].some(
    (reserved) => isRecord(reserved) && ('memory' in reserved || 'pid' in reserved),
  );
  return reserves && !fields['enforceNodeAllocatable'] && isUsedRootDir(rootDir) && !pathExists(join(rootDir, enforcementMarker));
}

/** On a small machine, the default reservation takes at most this share of the memory. */
const reservedFractionMax = 1 / 3;

interface DefaultReservation {
  /** `--default-reserved-memory`. */
  readonly quantity: string;
  readonly memoryBytes: number;
  readonly rootDir: string;
  warn(message: string): void;
}

/**
 * The `kubeReserved.memory` of a node whose configuration reserves no memory.
 * @param fields the KubeletConfiguration's, with flags applied
 * @returns undefined if it reserves some, or if the node comes from an earlier release and has not opted in
 * @throws ConfigError
 */
export function defaultReservedMemory(
  fields: Readonly<Record<string, unknown>>,
  { quantity, memoryBytes, rootDir, warn }: DefaultReservation,
): string | undefined {
  if (!/^\d+([KMG]i|[kMG])?$/.test(quantity))
    throw new ConfigError(`--default-reserved-memory: invalid quantity "${quantity}", want one such as 512Mi`);
  if ([fields['systemReserved'], fields['kubeReserved']].some((reserved) => isRecord(reserved) && 'memory' in reserved))
    return undefined;
  const marker = join(rootDir, reservationMarker);
  if (isUsedRootDir(rootDir) && !pathExists(marker)) {
    warn(
      `this node keeps a behavior of an earlier release: pods can use all of its memory, and starve the cluster's own processes. To disable it, run "touch ${marker}" and restart the kubelet`,
    );
    return undefined;
  }
  return `${Math.floor(Math.min(quantityValue(quantity), memoryBytes * reservedFractionMax) / 2 ** 20)}Mi`;
}
