import type { OwnerReference, Persisted } from '@flotilla/api';

export const foregroundFinalizer = 'foregroundDeletion';
export const orphanFinalizer = 'orphan';

export type OwnerState =
  /** The owner exists, or its state is unknown. Its dependents are kept. */
  | 'present'
  /** Verified on the server: no object has this UID. */
  | 'absent'
  /** The owner is in foreground deletion and waits for its dependents to be deleted. */
  | 'waiting';

export type CollectionAction =
  | { readonly do: 'keep' }
  /** Another owner remains, so only the references with these UIDs are removed. */
  | { readonly do: 'disown'; readonly uids: readonly string[] }
  | { readonly do: 'delete'; readonly propagationPolicy: 'Background' | 'Foreground' | 'Orphan' };

/** Decides from its owners' states whether to keep, disown or delete an object. */
export function planCollection(
  object: Persisted,
  states: readonly { readonly owner: OwnerReference; readonly state: OwnerState }[],
  hasDependents: boolean,
): CollectionAction {
  const gone = states.filter(({ state }) => state !== 'present');
  if (gone.length === 0) return { do: 'keep' };
  // A deleted owner's reference is removed even while another owner cannot be looked up. Kubernetes waits for that.
  if (gone.length < states.length) return { do: 'disown', uids: gone.map(({ owner }) => owner.uid) };
  const waitedFor = states.some(({ state }) => state === 'waiting');
  return { do: 'delete', propagationPolicy: policyOf(object, waitedFor && hasDependents) };
}

/**
 * The propagation policy. An existing finalizer decides it; otherwise foreground deletion cascades
 * to dependents.
 */
function policyOf({ metadata }: Persisted, foreground: boolean): 'Background' | 'Foreground' | 'Orphan' {
  if (metadata.finalizers?.includes(orphanFinalizer) === true) return 'Orphan';
  return foreground || metadata.finalizers?.includes(foregroundFinalizer) === true ? 'Foreground' : 'Background';
}

export function isDeletingInForeground({ metadata }: Persisted): boolean {
  return metadata.deletionTimestamp !== undefined && metadata.finalizers?.includes(foregroundFinalizer) === true;
}

export function isOrphaning({ metadata }: Persisted): boolean {
  return metadata.deletionTimestamp !== undefined && metadata.finalizers?.includes(orphanFinalizer) === true;
}

/**
 * Whether an object in foreground deletion waits for itself through an ownership cycle.
 * @param blocking returns the dependents that block the deletion of the object with this UID
 */
export function hasDeletionCycle(uid: string, blocking: (uid: string) => readonly Persisted[]): boolean {
  const waiting = new Set([uid]);
  for (const one of waiting) {
    for (const dependent of blocking(one)) {
      if (dependent.metadata.uid === uid) return true;
      // The outer loop also visits UIDs that are added to the Set during iteration.
      if (isDeletingInForeground(dependent)) waiting.add(dependent.metadata.uid);
    }
  }
  return false;
}

/** Whether this dependent blocks its owner's foreground deletion. */
export function blocksOwnerDeletion(dependent: Persisted, ownerUid: string): boolean {
  return (
    dependent.metadata.ownerReferences?.some(({ uid, blockOwnerDeletion }) => uid === ownerUid && blockOwnerDeletion === true) ===
    true
  );
}
