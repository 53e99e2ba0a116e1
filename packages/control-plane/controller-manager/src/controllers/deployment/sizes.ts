import type { Deployment, Persisted, ReplicaSet } from '@flotilla/api';
import { desiredReplicasOf, maxReplicasOf } from './annotations.js';
import { desiredReplicas, isRolling, rolloutLimits } from './rollout-limits.js';

/** A Deployment's ReplicaSets: the one with its current template, if it exists, and all others, oldest first. */
export interface DeploymentReplicaSets {
  readonly newest: Persisted<ReplicaSet> | undefined;
  readonly old: readonly Persisted<ReplicaSet>[];
}

/** New replica counts by ReplicaSet. ReplicaSets that are absent keep theirs. */
export type ReplicaCounts = ReadonlyMap<Persisted<ReplicaSet>, number>;

export const noReplicaCounts: ReplicaCounts = new Map();

export function replicasOf(replicaSet: ReplicaSet): number {
  return replicaSet.spec?.replicas ?? 1;
}

export function availableOf(replicaSet: ReplicaSet): number {
  return replicaSet.status?.availableReplicas ?? 0;
}

/** The available pods that remain once a ReplicaSet has acted on its spec. Its status lags behind a scale-down. */
function remainingAvailableOf(replicaSet: ReplicaSet): number {
  return Math.min(availableOf(replicaSet), replicasOf(replicaSet));
}

export function allReplicaSets({ newest, old }: DeploymentReplicaSets): readonly Persisted<ReplicaSet>[] {
  return newest === undefined ? old : [...old, newest];
}

export function totalReplicas(replicaSets: readonly ReplicaSet[]): number {
  return replicaSets.reduce((sum, replicaSet) => sum + replicasOf(replicaSet), 0);
}

/**
 * Whether `spec.replicas` changed since the ReplicaSets were last scaled. If so, scaling comes
 * before the next rollout step.
 */
export function isScaling(deployment: Deployment, family: DeploymentReplicaSets): boolean {
  const desired = desiredReplicas(deployment);
  return allReplicaSets(family)
    .filter((replicaSet) => replicasOf(replicaSet) > 0)
    .some((replicaSet) => (desiredReplicasOf(replicaSet) ?? desired) !== desired);
}

/** The next size of the new ReplicaSet, within `maxSurge` during a rolling update. */
export function newestSize(deployment: Deployment, family: DeploymentReplicaSets): number {
  const desired = desiredReplicas(deployment);
  const current = family.newest === undefined ? 0 : replicasOf(family.newest);
  if (!isRolling(deployment) || current >= desired) return desired;
  const room = desired + rolloutLimits(deployment).maxSurge - totalReplicas(allReplicaSets(family));
  return current + Math.max(0, Math.min(room, desired - current));
}

/**
 * Scales down the old ReplicaSets within `maxUnavailable`. Unavailable replicas go first, because
 * removing them costs no availability.
 */
export function scaleDownOldReplicaSets(deployment: Deployment, family: DeploymentReplicaSets): ReplicaCounts {
  const { newest, old } = family;
  const all = allReplicaSets(family);
  const minAvailable = desiredReplicas(deployment) - rolloutLimits(deployment).maxUnavailable;
  const newestUnavailable = newest === undefined ? 0 : replicasOf(newest) - remainingAvailableOf(newest);
  let removable = totalReplicas(all) - minAvailable - newestUnavailable;
  let spare = all.reduce((sum, replicaSet) => sum + remainingAvailableOf(replicaSet), 0) - minAvailable;
  const sizes = new Map<Persisted<ReplicaSet>, number>();
  if (removable <= 0) return sizes;
  for (const replicaSet of old) {
    const broken = Math.min(removable, Math.max(0, replicasOf(replicaSet) - availableOf(replicaSet)));
    if (broken > 0) sizes.set(replicaSet, replicasOf(replicaSet) - broken);
    removable -= broken;
  }
  for (const replicaSet of old) {
    const size = sizes.get(replicaSet) ?? replicasOf(replicaSet);
    const removed = Math.min(size, Math.max(0, spare));
    if (removed > 0) sizes.set(replicaSet, size - removed);
    spare -= removed;
  }
  return sizes;
}

/**
 * The sizes after the Deployment was scaled, or while it is paused. A single active ReplicaSet gets
 * all replicas. Several are scaled proportionally, so that scaling does not advance a rollout.
 */
export function rescale(deployment: Deployment, family: DeploymentReplicaSets): ReplicaCounts {
  const desired = desiredReplicas(deployment);
  const all = allReplicaSets(family);
  const active = all.filter((replicaSet) => replicasOf(replicaSet) > 0);
  if (active.length <= 1) {
    const only = active[0] ?? family.newest ?? family.old.at(-1);
    return only === undefined ? noReplicaCounts : new Map([[only, desired]]);
  }
  if (isSaturated(desired, family.newest)) {
    return new Map(family.old.filter((replicaSet) => replicasOf(replicaSet) > 0).map((replicaSet) => [replicaSet, 0]));
  }
  return isRolling(deployment) ? scaleProportionally(deployment, active) : noReplicaCounts;
}

function isSaturated(desired: number, newest: ReplicaSet | undefined): boolean {
  if (newest === undefined) return false;
  return replicasOf(newest) === desired && desiredReplicasOf(newest) === desired && availableOf(newest) === desired;
}

function scaleProportionally(deployment: Deployment, active: readonly Persisted<ReplicaSet>[]): ReplicaCounts {
  const desired = desiredReplicas(deployment);
  const allowed = desired > 0 ? desired + rolloutLimits(deployment).maxSurge : 0;
  const change = allowed - totalReplicas(active);
  // Scale the largest ReplicaSet first. Among equal sizes, the newest scales up first and the oldest scales down first.
  const ages = (a: Persisted, b: Persisted) => a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp);
  const ordered = [...active].sort((a, b) => replicasOf(b) - replicasOf(a) || (change > 0 ? ages(b, a) : ages(a, b)));
  const sizes = new Map<Persisted<ReplicaSet>, number>();
  let given = 0;
  for (const replicaSet of ordered) {
    const share = shareOf(deployment, replicaSet, allowed);
    const left = change - given;
    const bounded = change > 0 ? Math.min(share, left) : Math.max(share, left);
    const part = change === 0 || left === 0 ? 0 : bounded;
    sizes.set(replicaSet, replicasOf(replicaSet) + part);
    given += part;
  }
  const first = ordered[0];
  if (first !== undefined) sizes.set(first, Math.max(0, (sizes.get(first) ?? 0) + change - given));
  return sizes;
}

/** The change in replicas that keeps this ReplicaSet's proportion of the total. */
function shareOf(deployment: Deployment, replicaSet: ReplicaSet, allowed: number): number {
  const size = replicasOf(replicaSet);
  if (desiredReplicas(deployment) === 0) return -size;
  const before = maxReplicasOf(replicaSet) || (deployment.status?.replicas ?? 0);
  return before === 0 ? 0 : Math.round((size * allowed) / before) - size;
}
