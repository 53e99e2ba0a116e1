import type { Persisted, Pod, ReplicaSet, ReplicaSetSpec, ReplicaSetStatus } from '@flotilla/api';
import { rankForDeletion } from '../../shared/pods/rank-for-deletion.js';

export { rankForDeletion };

/** What ReplicaSets and ReplicationControllers have in common. */
export interface ReplicaOwner extends Pick<ReplicaSet, 'metadata'> {
  readonly spec?: Omit<ReplicaSetSpec, 'selector'>;
  readonly status?: ReplicaSetStatus;
}

/** The pods to create or delete, never both. */
export interface ReplicaPlan {
  readonly create: number;
  readonly delete: readonly Persisted<Pod>[];
}

/** The maximum number of pods to create or delete in one reconcile. */
const burstReplicas = 500;

/**
 * @param active the ReplicaSet's own pods that count as replicas
 * @param related active pods of all ReplicaSets with the same owner, including its own; pods on nodes with many of
 *   them are deleted first
 */
export function planReplicas(
  replicaSet: ReplicaOwner,
  active: readonly Persisted<Pod>[],
  related: readonly Persisted<Pod>[],
  nowMs: number,
): ReplicaPlan {
  const wanted = replicaSet.spec?.replicas ?? 1;
  const missing = wanted - active.length;
  if (missing >= 0) return { create: Math.min(missing, burstReplicas), delete: [] };
  return { create: 0, delete: rankForDeletion(active, related, nowMs).slice(0, Math.min(-missing, burstReplicas)) };
}
