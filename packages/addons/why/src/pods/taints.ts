import { controlPlaneLabel, hardEffects, type Node, type Pod, type Taint, untoleratedTaint } from '@flotilla/api';
import { shellWords } from '@flotilla/base';

/** The node's taints that keep the pod away. */
export function obstaclesOn({ spec }: Node, pod: Pod): readonly Taint[] {
  return (spec?.taints ?? []).filter((taint) => untoleratedTaint([taint], pod.spec.tolerations, hardEffects) !== undefined);
}

/** A controller sets such a taint while the node has a problem, so removing or tolerating it fixes nothing. */
export function isConditionTaint({ key }: Taint): boolean {
  return /^node\.kubernetes\.io\/(not-ready|unreachable|unschedulable|network-unavailable|\w+-pressure)$/.test(key);
}

export function lastingObstaclesOn(node: Node, pod: Pod): readonly Taint[] {
  return obstaclesOn(node, pod).filter((taint) => !isConditionTaint(taint));
}

export function taintText({ key, value, effect }: Taint): string {
  return `${key}${value ? `=${value}` : ''}:${effect}`;
}

/** The fix if only the control planes' own taint keeps the pod off these nodes. */
export function schedulableFix(nodes: readonly Node[], pod: Pod): string | undefined {
  const taints = nodes.flatMap((node) => lastingObstaclesOn(node, pod));
  if (taints.length === 0 || taints.some(({ key }) => key !== controlPlaneLabel)) return undefined;
  // In a setting's name, a dot that is part of the machine's name needs a backslash.
  const names = nodes.map(({ metadata }) => metadata.name?.replaceAll('.', '\\.'));
  const flags = shellWords(...names.flatMap((name) => ['--set', `machines.${name}.schedulable=true`]));
  return `Let the control planes run pods. If you added the taint with kubectl, remove it with kubectl. Otherwise run this on one of them: flotilla change settings ${flags}`;
}
