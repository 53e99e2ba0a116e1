/** The symptoms of a fault outlast its repair. For that time, they must not be reported as a new fault with another cause. */

import { type Node, type NodeCondition, type Persisted, type Pod, probeConditions, resourceTypes } from '@flotilla/api';
import { gatewayAddon } from './infrastructure/addons.ts';
import { endpointsOf, nodeOfEndpoint } from './infrastructure/endpoints.ts';
import { probeRecovery } from './limits.ts';
import { referencedObjects } from './pods/references.ts';
import { conditionOf, isRecent, type View, writeTimes } from './view.ts';

/** When a node, its processes or its heartbeats last came back. */
export function recoveryTimes(node: Node): readonly string[] {
  const conditions = [
    conditionOf(node, 'Ready', 'True'),
    conditionOf(node, probeConditions.processes, 'False'),
    conditionOf(node, probeConditions.kubelet, 'False'),
  ];
  return conditions.flatMap((condition) => condition?.lastTransitionTime ?? []);
}

/** Whether a probe began to fail shortly before a repair, and has had no time to pass since. An older failure has another cause. */
export function predatesRepair(view: View, { lastTransitionTime = '' }: NodeCondition, repairs: readonly string[]): boolean {
  return repairs.some((time) => {
    const failedSeconds = (Date.parse(time) - Date.parse(lastTransitionTime)) / 1_000;
    return failedSeconds > 0 && failedSeconds <= probeRecovery.failedSecondsMax && isRecent(view, time, probeRecovery.seconds);
  });
}

/**
 * Whether the way from the gateway to these pods may have been repaired since that time.
 * @param objects the site and its Services
 */
export function isRouteRepaired(view: View, objects: readonly Persisted[], pods: readonly Pod[], sinceMs: number): boolean {
  const gateways = endpointsOf(view, gatewayAddon.namespace, gatewayAddon.service) ?? [];
  const nodes = [
    ...gateways.flatMap((endpoint) => nodeOfEndpoint(view, endpoint) ?? []),
    ...pods.flatMap(({ spec }) => view.get(resourceTypes.nodes, undefined, spec.nodeName ?? '') ?? []),
  ];
  const times = [
    ...objects.flatMap(writeTimes),
    ...nodes.flatMap(recoveryTimes),
    ...nodes.flatMap((node) => conditionOf(node, probeConditions.podNetwork, 'False')?.lastTransitionTime ?? []),
  ];
  return times.some((time) => Date.parse(time) > sinceMs);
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
