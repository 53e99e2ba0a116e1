import {
  hasReason,
  isLost,
  isReady,
  type Lease,
  lostCondition,
  lostConditionOf,
  type Node,
  type NodeCondition,
  nodeLeaseNamespace,
  type Persisted,
  type Pod,
  type PodCondition,
} from '@flotilla/api';
import type { Clock, Logger } from '@flotilla/base';
import { nodeNameIndex, type ObjectReader, type ResourceClient } from '@flotilla/client';
import {
  done,
  type EventRecorder,
  podCondition,
  podIsReady,
  type ReconcileResult,
  timestamp,
  tryEach,
} from '@flotilla/controller-kit';
import type { LeaseRenewals } from '../../shared/lease-renewals.ts';
import { unlessNotFound } from '../../shared/not-found.ts';
import type { EvictionLimiter } from './eviction-limiter.ts';
import type { Heartbeats } from './heartbeats.ts';
import type { LostNodes } from './lost-nodes.ts';
import { hasPostedStatus, isEvicting, planLabels, planTaints, readyStatusOf, unknownConditions } from './plan.ts';

/** Two reads that take this long show an API at which a kubelet's renewals can time out. */
const slowReadsMs = 2_000;

export interface NodeLifecycleDeps {
  readonly nodes: ObjectReader<Node>;
  readonly pods: ObjectReader<Pod>;
  readonly nodeClient: ResourceClient<Node>;
  readonly podClient: ResourceClient<Pod>;
  readonly leaseClient: ResourceClient<Lease>;
  readonly heartbeats: Heartbeats;
  readonly renewals: LeaseRenewals;
  readonly lostNodes: LostNodes;
  readonly limiter: EvictionLimiter;
  readonly graceMs: number;
  /** The heartbeat grace period for a new node that has no Ready condition yet. */
  readonly startupGraceMs: number;
  readonly periodMs: number;
  readonly recorder: EventRecorder;
  readonly clock: Clock;
  readonly log: Logger;
}

/**
 * Marks a node without heartbeats as Unknown and its pods as not ready, and derives its taints from its conditions.
 * A node that its peers confirm as lost gets the condition `Lost` before that, which changes none of its pods.
 */
export async function reconcile(name: string, deps: NodeLifecycleDeps, signal: AbortSignal): Promise<ReconcileResult> {
  const node = deps.nodes.get(name);
  if (node === undefined) return done;
  const silentMs = deps.heartbeats.silentMs(name);
  const graceLeftMs = (hasPostedStatus(node) ? deps.graceMs : deps.startupGraceMs) - silentMs;
  const isSilent = graceLeftMs <= 0;
  const conditions = isSilent ? unknownConditions(node, deps.clock.wallMs()) : undefined;
  if (conditions !== undefined) {
    const readMs = deps.clock.monotonicMs();
    if (await hasLiveHeartbeat(node, deps, signal)) return { requeueAfterMs: deps.periodMs };
    // If the API is slow and no node gets through, the silence says nothing of this one. A single machine would lose its site.
    if (deps.clock.monotonicMs() - readMs >= slowReadsMs && deps.renewals.isOutage()) {
      deps.heartbeats.restart();
      return { requeueAfterMs: deps.periodMs };
    }
    // Taints and pods follow when the watch shows this write. Kubernetes does both in one pass.
    await markUnknown(node, conditions, silentMs, deps, signal);
    return done; // the status update requeues the node
  }

  // Read before the loss is judged, so that a threshold which passes between the two calls is not skipped.
  const nextCheckMs = deps.lostNodes.nextCheckMs(node);
  if ((await recordReturn(node, deps, signal)) || (await markIfLost(node, deps, signal))) return done;

  // NoExecute follows a NotReady report immediately; in Kubernetes, at some time within --node-monitor-period.
  const evictInMs = msUntilEviction(node, deps.limiter);
  const steps = [
    () => writeTaints(node, evictInMs === 0, deps, signal),
    ...(isSilent ? [() => markPodsNotReady(name, deps, signal)] : []),
    () => writeLabels(node, deps, signal),
  ];
  await tryEach(steps, signal, (step) => step());

  if (isReady(node)) return { requeueAfterMs: Math.min(graceLeftMs, nextCheckMs) };
  // Requeue an unhealthy node periodically: its taints also depend on other nodes' health, whose changes do not enqueue it.
  return { requeueAfterMs: Math.min(deps.periodMs, nextCheckMs, ...[graceLeftMs, evictInMs].filter((ms) => ms > 0)) };
}

/** Returns the time until the node may get a NoExecute taint: 0 if it should have one now, or Infinity if none is planned. */
function msUntilEviction(node: Persisted<Node>, limiter: EvictionLimiter): number {
  if (limiter.isFullDisruption() || isReady(node)) return Number.POSITIVE_INFINITY;
  if (isEvicting(node)) return 0;
  return hasPostedStatus(node) ? limiter.acquire(node) : Number.POSITIVE_INFINITY;
}

/** @returns whether it has changed the node */
async function markIfLost(node: Persisted<Node>, deps: NodeLifecycleDeps, signal: AbortSignal): Promise<boolean> {
  const { lostNodes } = deps;
  const loss = isLost(node) ? undefined : lostNodes.lossOf(node);
  if (loss === undefined || (await hasLiveHeartbeat(node, deps, signal))) return false;
  if (!(await lostNodes.confirm(node.metadata.name, loss, signal))) return false;
  // The watch may deliver a heartbeat during the live reads, to which it is then no longer new. So judge again after them.
  if (lostNodes.lossOf(node) === undefined) return false;

  const condition = lostNodes.conditionFor(node, loss, deps.clock.wallMs());
  await writeConditions(node, [...otherConditions(node), condition], deps, signal);
  deps.recorder.warning(node, 'NodeLost', condition.message);
  return true;
}

/** @returns whether it has changed the node */
async function recordReturn(node: Persisted<Node>, deps: NodeLifecycleDeps, signal: AbortSignal): Promise<boolean> {
  const { name } = node.metadata;
  const condition = lostConditionOf(node);
  if (condition === undefined) return false;
  if (deps.lostNodes.isOutdated(name, condition)) {
    await writeConditions(node, otherConditions(node), deps, signal);
    return true;
  }

  if (!isLost(node) || !deps.lostNodes.isReachedByPeer(name)) return false;
  const responds = {
    ...condition,
    status: 'False',
    reason: 'PodsRespond',
    message: 'Its pods respond again, but its kubelet has sent no heartbeat yet',
    lastTransitionTime: timestamp(deps.clock.wallMs()),
  };
  await writeConditions(node, [...otherConditions(node), responds], deps, signal);
  return true;
}

function otherConditions({ status }: Node): readonly NodeCondition[] {
  return (status?.conditions ?? []).filter(({ type }) => type !== lostCondition);
}

async function writeConditions(
  { metadata: { name, uid, resourceVersion } }: Persisted<Node>,
  conditions: readonly NodeCondition[],
  deps: NodeLifecycleDeps,
  signal: AbortSignal,
): Promise<void> {
  const patch = { metadata: { uid, resourceVersion }, status: { conditions } };
  await deps.nodeClient.patchStatus(name, patch, { type: 'merge', signal });
}

/** Checks for a heartbeat with live reads before pods are evicted, in case the watches stalled. */
async function hasLiveHeartbeat(node: Persisted<Node>, deps: NodeLifecycleDeps, signal: AbortSignal): Promise<boolean> {
  const { name } = node.metadata;
  const live = await deps.nodeClient.get(name, { signal });
  const nodeMoved = deps.heartbeats.seeNode(live);
  if (nodeMoved) deps.renewals.reset(name);
  try {
    const lease = await deps.leaseClient.get(name, { namespace: nodeLeaseNamespace, signal });
    deps.renewals.see(lease);
    return deps.heartbeats.seeLease(lease) || nodeMoved;
  } catch (error) {
    // Kubernetes' bootstrap roles allow watching node Leases, but not `get`: trust the watch then.
    if (hasReason(error, 'NotFound', 'Forbidden')) return nodeMoved;
    throw error;
  }
}

async function markUnknown(
  node: Persisted<Node>,
  conditions: readonly NodeCondition[],
  silentMs: number,
  deps: NodeLifecycleDeps,
  signal: AbortSignal,
): Promise<void> {
  const { name } = node.metadata;
  deps.log.warn({ node: name, silentMs }, 'the node missed its heartbeats; marking it Unknown');
  await writeConditions(node, conditions, deps, signal);
  if (isReady(node)) deps.recorder.normal(node, 'NodeNotReady', `Node ${name} status is now: NodeNotReady`);
}

async function writeLabels(node: Persisted<Node>, deps: NodeLifecycleDeps, signal: AbortSignal): Promise<void> {
  const labels = planLabels(node);
  if (labels === undefined) return;
  const { name, uid } = node.metadata;
  await deps.nodeClient.patch(name, { metadata: { uid, labels } }, { type: 'merge', signal });
}

async function writeTaints(node: Persisted<Node>, evict: boolean, deps: NodeLifecycleDeps, signal: AbortSignal): Promise<void> {
  const taints = planTaints(node, evict, deps.clock.wallMs());
  if (taints === undefined) return;
  const { name, uid, resourceVersion } = node.metadata;
  await deps.nodeClient.patch(name, { metadata: { uid, resourceVersion }, spec: { taints } }, { type: 'merge', signal });
}

/** Marks the pods as not ready, which removes them from Services. Their kubelet no longer can. */
async function markPodsNotReady(nodeName: string, deps: NodeLifecycleDeps, signal: AbortSignal): Promise<void> {
  const now = timestamp(deps.clock.wallMs());
  await tryEach(deps.pods.byIndex(nodeNameIndex, nodeName).filter(podIsReady), signal, async (pod) => {
    const old = podCondition(pod, 'Ready');
    const next: PodCondition = { ...old, type: 'Ready', status: 'False', lastTransitionTime: now };
    const conditions = (pod.status?.conditions ?? []).map((condition) => (condition === old ? next : condition));
    const { name, namespace, uid, resourceVersion } = pod.metadata;
    const patch = { metadata: { uid, resourceVersion }, status: { conditions } };
    const patched = await unlessNotFound(deps.podClient.patchStatus(name, patch, { namespace, type: 'merge', signal }));
    if (patched !== undefined) deps.recorder.warning(pod, 'NodeNotReady', 'Node is not ready');
  });
}

export function isUnknown(node: Node): boolean {
  return readyStatusOf(node) === 'Unknown';
}
