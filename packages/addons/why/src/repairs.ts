/** The symptoms of a fault outlast its repair. For that time, they must not be reported as a new fault with another cause. */

import { type Node, type NodeCondition, type Persisted, type Pod, probeConditions, resourceTypes } from '@flotilla/api';
import { probeRecoverySeconds } from './limits.ts';
import { referencedObjects } from './pods/references.ts';
import { conditionOf, isRecent, type View } from './view.ts';

/** When a node, its processes or its heartbeats last came back. */
export function recoveryTimes(node: Node): readonly string[] {
  const conditions = [
    conditionOf(node, 'Ready', 'True'),
    conditionOf(node, probeConditions.processes, 'False'),
    conditionOf(node, probeConditions.kubelet, 'False'),
  ];
  return conditions.flatMap((condition) => condition?.lastTransitionTime ?? []);
}

/** Whether a probe began to fail before a repair, and has had no time to pass since. */
export function predatesRepair(view: View, { lastTransitionTime = '' }: NodeCondition, repairs: readonly string[]): boolean {
  return repairs.some((time) => Date.parse(time) > Date.parse(lastTransitionTime) && isRecent(view, time, probeRecoverySeconds));
}

/** Whether something that the pod needs has only just become available: its node, a ConfigMap or a Secret, or its sandbox. */
export function isRecovering(view: View, pod: Persisted<Pod>): boolean {
  const node = view.get(resourceTypes.nodes, undefined, pod.spec.nodeName ?? '');
  const times = [
    ...(node ? recoveryTimes(node) : []),
    ...referencedObjects(view, pod).map(({ metadata }) => metadata.creationTimestamp),
    conditionOf(pod, 'PodScheduled', 'True')?.lastTransitionTime,
    conditionOf(pod, 'PodReadyToStartContainers', 'True')?.lastTransitionTime,
  ];
  return times.some((time) => isRecent(view, time));
}
