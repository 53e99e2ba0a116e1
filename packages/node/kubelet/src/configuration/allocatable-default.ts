import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord } from '@flotilla/api';

/** A marker file in the root directory. With it, the node enforces its reservations by default. */
export const enforcementMarker = 'enforce-allocatable';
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
    (one) => isRecord(one) && ('memory' in one || 'pid' in one),
  );
  return reserves && !fields['enforceNodeAllocatable'] && isUsedRootDir(rootDir) && !existsSync(join(rootDir, enforcementMarker));
}
