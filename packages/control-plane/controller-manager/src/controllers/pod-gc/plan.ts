import { isReady, type Node, type Persisted, type Pod } from '@flotilla/api';
import { podIsTerminal } from '@flotilla/controller-kit';
import { outOfServiceTaint, taintsOf } from '../../shared/taints.js';

export interface PodGcView {
  readonly pods: readonly Persisted<Pod>[];
  /** Nodes by name. */
  readonly nodes: ReadonlyMap<string, Node>;
  /** How many terminated pods to keep; 0 keeps all. */
  readonly terminatedMax: number;
}

export interface PodGcPlan {
  /** Pods whose node is not in the cache. Confirm with the API server before deleting them. */
  readonly orphaned: readonly Persisted<Pod>[];
  /**
   * Terminating pods that no kubelet will finish: they are unscheduled, or on an out-of-service
   * node.
   */
  readonly abandoned: readonly Persisted<Pod>[];
  /** Terminated pods above the threshold: evicted pods first, then the oldest. */
  readonly terminated: readonly Persisted<Pod>[];
}

export function planPodGc({ pods, nodes, terminatedMax }: PodGcView): PodGcPlan {
  const orphaned = pods.filter(({ spec }) => isBound(spec.nodeName) && !nodes.has(spec.nodeName));
  const abandoned = pods.filter((pod) => {
    if (pod.metadata.deletionTimestamp === undefined) return false;
    if (!isBound(pod.spec.nodeName)) return true;
    const node = nodes.get(pod.spec.nodeName);
    return node !== undefined && isOutOfService(node);
  });
  const others = new Set([...orphaned, ...abandoned]);
  // Unlike in Kubernetes, pods that are about to be deleted anyway, or have no phase, do not count toward the threshold.
  const ended = pods.filter((pod) => podIsTerminal(pod) && pod.metadata.deletionTimestamp === undefined && !others.has(pod));
  const excess = terminatedMax > 0 ? Math.max(0, ended.length - terminatedMax) : 0;
  return { orphaned, abandoned, terminated: excess === 0 ? [] : ended.sort(deletionOrder).slice(0, excess) };
}

/** Evicted pods go first, so that a wave of evictions does not displace the finished pods of Jobs. */
function deletionOrder(a: Persisted<Pod>, b: Persisted<Pod>): number {
  const isEvicted = ({ status }: Pod) => status?.phase === 'Failed' && status.reason === 'Evicted';
  return (
    Number(isEvicted(b)) - Number(isEvicted(a)) ||
    a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp) ||
    a.metadata.name.localeCompare(b.metadata.name)
  );
}

function isBound(nodeName: string | undefined): nodeName is string {
  return nodeName !== undefined && nodeName !== '';
}

function isOutOfService(node: Node): boolean {
  return !isReady(node) && taintsOf(node).some(({ key }) => key === outOfServiceTaint);
}
