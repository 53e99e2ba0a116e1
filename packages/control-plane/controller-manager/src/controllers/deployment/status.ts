import type { Deployment, DeploymentCondition, DeploymentStatus, Persisted, ReplicaSet } from '@flotilla/api';
import { timestamp } from '@flotilla/controller-kit';
import { desiredReplicas, rolloutLimits } from './rollout-limits.js';
import { allReplicaSets, availableOf, type DeploymentReplicaSets, totalReplicas } from './sizes.js';

/** The result of creating the new ReplicaSet in this reconcile, which the Deployment's conditions report. */
export interface ReplicaSetCreation {
  readonly created?: string;
  readonly createError?: string;
}

type Progress = Pick<DeploymentCondition, 'status' | 'reason' | 'message'>;

/** The largest int32, which as `progressDeadlineSeconds` means no deadline. */
const noDeadline = 2_147_483_647;

/** Computes the Deployment's status. */
export function statusOf(
  deployment: Persisted<Deployment>,
  family: DeploymentReplicaSets,
  outcome: ReplicaSetCreation,
  nowMs: number,
): DeploymentStatus {
  const all = allReplicaSets(family);
  const sum = (count: 'replicas' | 'readyReplicas') => all.reduce((total, { status }) => total + (status?.[count] ?? 0), 0);
  const availableReplicas = all.reduce((total, replicaSet) => total + availableOf(replicaSet), 0);
  const { collisionCount } = deployment.status ?? {};
  const counts: DeploymentStatus = {
    observedGeneration: deployment.metadata.generation ?? 0,
    replicas: sum('replicas'),
    updatedReplicas: family.newest?.status?.replicas ?? 0,
    readyReplicas: sum('readyReplicas'),
    availableReplicas,
    unavailableReplicas: Math.max(0, totalReplicas(all) - availableReplicas),
    ...terminatingOf(all),
    ...(collisionCount !== undefined && { collisionCount }),
  };
  let conditions = setCondition(deployment.status?.conditions ?? [], availability(deployment, availableReplicas), nowMs);
  conditions = withProgress(deployment, family, counts, outcome, conditions, nowMs);
  conditions = withReplicaFailure(family, conditions);
  return { ...counts, conditions };
}

/**
 * Sums the ReplicaSets' `terminatingReplicas`. Omits the sum if a status lacks the field, as one from an
 * older controller does.
 */
function terminatingOf(replicaSets: readonly ReplicaSet[]): Pick<DeploymentStatus, 'terminatingReplicas'> {
  let terminatingReplicas = 0;
  for (const { status } of replicaSets) {
    if (status?.terminatingReplicas === undefined && (status?.observedGeneration ?? 0) !== 0) return {};
    terminatingReplicas += status?.terminatingReplicas ?? 0;
  }
  return { terminatingReplicas };
}

/** Whether the rollout is complete: every pod has the current template and is available. */
export function isComplete(deployment: Deployment, status: DeploymentStatus): boolean {
  const desired = desiredReplicas(deployment);
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0, observedGeneration = 0 } = status;
  return (
    updatedReplicas === desired &&
    replicas === desired &&
    availableReplicas === desired &&
    observedGeneration >= (deployment.metadata.generation ?? 0)
  );
}

/**
 * The time until a rollout exceeds its progress deadline.
 * @returns undefined if there is no deadline, or the Deployment is terminating, paused, complete or timed out
 */
export function msUntilDeadline(deployment: Deployment, status: DeploymentStatus, nowMs: number): number | undefined {
  if (deployment.metadata.deletionTimestamp !== undefined) return undefined;
  const deadlineSeconds = deadlineOf(deployment);
  const progressing = status.conditions?.find(({ type }) => type === 'Progressing');
  if (deadlineSeconds === undefined || progressing === undefined || deployment.spec.paused === true) return undefined;
  if (['NewReplicaSetAvailable', 'ProgressDeadlineExceeded'].includes(progressing.reason ?? '')) return undefined;
  const sinceMs = Date.parse(progressing.lastUpdateTime ?? '');
  // Add a second, because timestamps are truncated to seconds.
  return Number.isNaN(sinceMs) ? undefined : Math.max(1_000, sinceMs + (deadlineSeconds + 1) * 1_000 - nowMs);
}

function availability(deployment: Deployment, availableReplicas: number): Progress & { type: string } {
  const enough = availableReplicas >= desiredReplicas(deployment) - rolloutLimits(deployment).maxUnavailable;
  return enough
    ? condition('Available', 'True', 'MinimumReplicasAvailable', 'Deployment has minimum availability.')
    : condition('Available', 'False', 'MinimumReplicasUnavailable', 'Deployment does not have minimum availability.');
}

function withProgress(
  deployment: Persisted<Deployment>,
  family: DeploymentReplicaSets,
  counts: DeploymentStatus,
  outcome: ReplicaSetCreation,
  conditions: readonly DeploymentCondition[],
  nowMs: number,
): readonly DeploymentCondition[] {
  if (deployment.metadata.deletionTimestamp !== undefined) return conditions;
  const deadlineSeconds = deadlineOf(deployment);
  if (deadlineSeconds === undefined) return conditions.filter(({ type }) => type !== 'Progressing');
  const old = conditions.find(({ type }) => type === 'Progressing');
  const what =
    family.newest === undefined ? `Deployment "${deployment.metadata.name}"` : `ReplicaSet "${family.newest.metadata.name}"`;
  const progressing = (status: string, reason: string, message: string) =>
    setCondition(conditions, condition('Progressing', status, reason, message), nowMs);

  if (outcome.createError !== undefined) return progressing('False', 'ReplicaSetCreateError', outcome.createError);
  if (outcome.created !== undefined) {
    return progressing('True', 'NewReplicaSetCreated', `Created new replica set "${outcome.created}"`);
  }
  if (deployment.spec.paused === true) {
    return old?.reason === 'ProgressDeadlineExceeded'
      ? conditions
      : progressing('Unknown', 'DeploymentPaused', 'Deployment is paused');
  }
  if (old?.reason === 'DeploymentPaused') return progressing('Unknown', 'DeploymentResumed', 'Deployment is resumed');
  if (counts.replicas === counts.updatedReplicas && old?.reason === 'NewReplicaSetAvailable') return conditions;
  if (isComplete(deployment, counts)) {
    return progressing('True', 'NewReplicaSetAvailable', `${what} has successfully progressed.`);
  }
  if (old === undefined && family.newest !== undefined) {
    return progressing('True', 'FoundNewReplicaSet', `Found new replica set "${family.newest.metadata.name}"`);
  }
  if (hasProgressed(deployment.status ?? {}, counts)) return touch(conditions, `${what} is progressing.`, nowMs);
  if (old !== undefined && timedOut(old, deadlineSeconds, nowMs)) {
    return progressing('False', 'ProgressDeadlineExceeded', `${what} has timed out progressing.`);
  }
  return conditions;
}

/** Whether the rollout progressed: more updated, ready or available pods, or fewer old ones. */
function hasProgressed(old: DeploymentStatus, now: DeploymentStatus): boolean {
  const outdated = (status: DeploymentStatus) => (status.replicas ?? 0) - (status.updatedReplicas ?? 0);
  return (
    (now.updatedReplicas ?? 0) > (old.updatedReplicas ?? 0) ||
    outdated(now) < outdated(old) ||
    (now.readyReplicas ?? 0) > (old.readyReplicas ?? 0) ||
    (now.availableReplicas ?? 0) > (old.availableReplicas ?? 0)
  );
}

function timedOut(progressing: DeploymentCondition, deadlineSeconds: number, nowMs: number): boolean {
  if (progressing.reason === 'ProgressDeadlineExceeded') return true;
  if (progressing.reason === 'NewReplicaSetAvailable') return false;
  return Date.parse(progressing.lastUpdateTime ?? '') + deadlineSeconds * 1_000 < nowMs;
}

function withReplicaFailure(
  family: DeploymentReplicaSets,
  conditions: readonly DeploymentCondition[],
): readonly DeploymentCondition[] {
  const others = conditions.filter(({ type }) => type !== 'ReplicaFailure');
  const failing = [...(family.newest === undefined ? [] : [family.newest]), ...family.old]
    .flatMap(({ status }) => status?.conditions ?? [])
    .find(({ type }) => type === 'ReplicaFailure');
  if (failing === undefined) return others;
  const { lastTransitionTime } = failing;
  return [...others, { ...failing, ...(lastTransitionTime !== undefined && { lastUpdateTime: lastTransitionTime }) }];
}

/**
 * Records progress. This restarts the progress deadline even if status and reason are unchanged.
 */
function touch(conditions: readonly DeploymentCondition[], message: string, nowMs: number): readonly DeploymentCondition[] {
  const old = conditions.find(({ type }) => type === 'Progressing');
  const now = timestamp(nowMs);
  const lastTransitionTime = old?.status === 'True' ? (old.lastTransitionTime ?? now) : now;
  const next = { ...condition('Progressing', 'True', 'ReplicaSetUpdated', message), lastUpdateTime: now, lastTransitionTime };
  return [...conditions.filter((one) => one !== old), next];
}

function condition(type: string, status: string, reason: string, message: string) {
  return { type, status, reason, message };
}

/** Sets a condition. One with the same status and reason is kept, including its timestamps. */
function setCondition(
  conditions: readonly DeploymentCondition[],
  next: DeploymentCondition,
  nowMs: number,
): readonly DeploymentCondition[] {
  const old = conditions.find(({ type }) => type === next.type);
  if (old?.status === next.status && old.reason === next.reason) return conditions;
  const now = timestamp(nowMs);
  const lastTransitionTime = old?.status === next.status ? (old.lastTransitionTime ?? now) : now;
  return [...conditions.filter((one) => one !== old), { ...next, lastUpdateTime: now, lastTransitionTime }];
}

function deadlineOf({ spec }: Deployment): number | undefined {
  const seconds = spec.progressDeadlineSeconds;
  return seconds === undefined || seconds === noDeadline ? undefined : seconds;
}

const countNames = [
  'observedGeneration',
  'replicas',
  'updatedReplicas',
  'readyReplicas',
  'availableReplicas',
  'unavailableReplicas',
  'collisionCount',
] as const;

/**
 * Whether two statuses are equal. Except for `terminatingReplicas`, a missing count equals 0, because the
 * server omits zeros.
 */
export function sameStatus(a: DeploymentStatus | undefined, b: DeploymentStatus): boolean {
  if (a === undefined || a.terminatingReplicas !== b.terminatingReplicas) return false;
  const sameCounts = countNames.every((name) => (a[name] ?? 0) === (b[name] ?? 0));
  return sameCounts && JSON.stringify(a.conditions ?? []) === JSON.stringify(b.conditions ?? []);
}
