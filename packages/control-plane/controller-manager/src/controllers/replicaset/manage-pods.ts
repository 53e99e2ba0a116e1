import type { GroupVersionKind, KubernetesObject, Persisted, Pod } from '@flotilla/api';
import { substituteAnnotation, substitutedUid } from '@flotilla/api/internal/lost-nodes.js';
import { type Clock, errorMessage, type Random } from '@flotilla/base';
import { keyOf, ownerUidIndex } from '@flotilla/client';
import { controllerOf, type EventRecorder, podIsActive, tryEach, type WorkQueue } from '@flotilla/controller-kit';
import { unlessNotFound } from '../../shared/not-found.js';
import type { OwnedPods } from '../../shared/pods/owned-pods.js';
import { podOf, randomPodName } from '../../shared/pods/pod-of.js';
import type { ReplacementBackoff } from '../../shared/pods/replacement-backoff.js';
import { type Replica, replicasOf } from '../../shared/pods/replicas.js';
import { planReplicas, type ReplicaOwner } from './plan.js';
import { isOnLostNode, planSubstitutes, type SubstituteCaches } from './substitutes.js';

export interface ReplicaDeps<O extends KubernetesObject & ReplicaOwner> extends SubstituteCaches {
  readonly pods: OwnedPods<O>;
  readonly backoff: ReplacementBackoff<O>;
  readonly type: GroupVersionKind;
  readonly queue: WorkQueue;
  readonly recorder: EventRecorder;
  readonly clock: Clock;
  readonly random: Random;
}

/** Substitutes also depend on quotas, on the Deployment and on other nodes, whose changes do not enqueue their owner. */
const substitutesRecheckMs = 3_000;

/**
 * Creates or deletes pods. Substitutes are created only while the number of replicas is right.
 * @returns the first error of scaling, if any
 */
export async function managePods<O extends KubernetesObject & ReplicaOwner>(
  owner: Persisted<O>,
  active: readonly Persisted<Pod>[],
  deps: ReplicaDeps<O>,
  signal: AbortSignal,
): Promise<unknown> {
  const { pods, backoff, queue, clock } = deps;
  const plan = planReplicas(owner, active, relatedPods(owner, pods), clock.wallMs());
  if (plan.delete.length > 0) return pods.delete(owner, plan.delete, signal);

  const delayed = backoff.delayed(owner);
  if (delayed !== undefined) queue.addAfter(keyOf(owner), delayed.waitMs);
  const count = Math.max(0, plan.create - (delayed?.names.size ?? 0));
  const missing = Array.from({ length: count }, () => newPod(owner, deps));
  const error = await pods.create(owner, missing, signal);

  if (active.some((pod) => substitutedUid(pod) !== undefined || isOnLostNode(pod, deps))) {
    queue.addAfter(keyOf(owner), substitutesRecheckMs);
    const mayCreate = plan.create === 0 && delayed === undefined;
    await manageSubstitutes(owner, replicasOf(active), mayCreate, deps, signal);
  }
  return error;
}

/** A failure here is an event, and is retried. It is no `ReplicaFailure`, for which deployment tools would roll back. */
async function manageSubstitutes<O extends KubernetesObject & ReplicaOwner>(
  owner: Persisted<O>,
  replicas: readonly Replica[],
  mayCreate: boolean,
  deps: ReplicaDeps<O>,
  signal: AbortSignal,
): Promise<void> {
  const { pods, recorder, clock } = deps;
  const plan = planSubstitutes(owner, replicas, replicasOf(relatedPods(owner, pods)), deps, clock.wallMs());
  if (plan.delete.length > 0) await pods.delete(owner, plan.delete, signal);
  if (mayCreate && plan.createFor.length > 0) await createSubstitutes(owner, plan.createFor, deps, signal);
  if (plan.lacksQuota) {
    const message =
      'A replica on a lost node gets no substitute, which would take ResourceQuota from other pods. To replace it sooner, lower its tolerationSeconds.';
    recorder.warning(owner, 'NoQuotaForSubstitute', message);
  }

  const successors = replicas.map(({ original }) => original).filter((pod) => substitutedUid(pod) !== undefined);
  await tryEach(successors, signal, async ({ metadata: { name, namespace, uid } }) => {
    const patch = { metadata: { uid, annotations: { [substituteAnnotation]: null } } };
    await unlessNotFound(pods.informer.resource.patch(name, patch, { namespace, type: 'merge', signal }));
  }).catch((error: unknown) =>
    recorder.warning(owner, 'FailedUpdate', `Error making a substitute a replica: ${errorMessage(error)}`),
  );
}

async function createSubstitutes<O extends KubernetesObject & ReplicaOwner>(
  owner: Persisted<O>,
  originals: readonly Persisted<Pod>[],
  deps: ReplicaDeps<O>,
  signal: AbortSignal,
): Promise<void> {
  const substitutes = originals.map((original): Pod => {
    const pod = newPod(owner, deps);
    const annotations = { ...pod.metadata.annotations, [substituteAnnotation]: original.metadata.uid };
    return { ...pod, metadata: { ...pod.metadata, annotations } };
  });
  if ((await deps.pods.create(owner, substitutes, signal)) !== undefined) return;

  for (const original of originals) {
    const message = `Node ${original.spec.nodeName} is lost. An additional pod serves until this one does again, or is evicted.`;
    deps.recorder.normal(original, 'ReplacedEarly', message);
  }
}

function newPod<O extends KubernetesObject & ReplicaOwner>(owner: Persisted<O>, { type, random }: ReplicaDeps<O>): Pod {
  return podOf(owner, type, owner.spec?.template, randomPodName(owner.metadata.name, random));
}

/** All active pods of the ReplicaSets that share an owner with this one. */
function relatedPods<O extends KubernetesObject>(owner: Persisted<O>, pods: OwnedPods<O>): readonly Persisted<Pod>[] {
  const common = controllerOf(owner);
  const siblings = common === undefined ? [owner] : pods.owners.byIndex(ownerUidIndex, common.uid);
  return siblings.flatMap((sibling) => pods.ofOwner(sibling)).filter(podIsActive);
}
