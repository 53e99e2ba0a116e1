import type { Pod, Requirement, TopologySpreadConstraint } from '@flotilla/api';
import { matchesRequirements } from '@flotilla/api';
import { hardEffects, matchesRequiredNodes, untoleratedTaint } from '@flotilla/controller-kit';
import { selectorWithKeys } from '../../cache/affinity-term.js';
import type { NodeInfo } from '../../cache/node-info.js';

/**
 * Returns the selector for default topology spreading, built from the pod's Services and its controller, or
 * undefined if it has neither.
 */
export type DefaultSelector = (pod: Pod) => readonly Requirement[] | undefined;

export interface SpreadConstraint {
  readonly maxSkew: number;
  readonly topologyKey: string;
  readonly selector: readonly Requirement[];
  readonly minDomains: number;
  /**
   * True if `nodeAffinityPolicy` is Honor: the skew ignores nodes that the pod's node affinity excludes.
   * `honorsTaints` does the same for untolerated taints.
   */
  readonly honorsAffinity: boolean;
  readonly honorsTaints: boolean;
}

/** The default constraints for a pod that has none, if a Service or controller selects it. */
export interface SpreadDefaults {
  readonly constraints: readonly TopologySpreadConstraint[];
  /**
   * Whether these are the system defaults, with which nodes that lack a topology label are still
   * scored.
   */
  readonly system: boolean;
}

const whenUnsatisfiable = 'ScheduleAnyway';
export const systemDefaults: SpreadDefaults = {
  constraints: [
    { topologyKey: 'kubernetes.io/hostname', maxSkew: 3, whenUnsatisfiable },
    { topologyKey: 'topology.kubernetes.io/zone', maxSkew: 5, whenUnsatisfiable },
  ],
  system: true,
};

/**
 * The pod's constraints with this `whenUnsatisfiable`, or the matching defaults if it has no
 * constraints at all.
 */
export function constraintsOf(
  pod: Pod,
  kind: 'DoNotSchedule' | 'ScheduleAnyway',
  defaultSelector: DefaultSelector,
  defaults: SpreadDefaults,
): { readonly constraints: readonly SpreadConstraint[]; readonly system: boolean } {
  const own = pod.spec.topologySpreadConstraints ?? [];
  const given = (own.length > 0 ? own : defaults.constraints).filter((constraint) => constraint.whenUnsatisfiable === kind);
  if (own.length > 0) return { constraints: given.map((constraint) => read(constraint, pod)), system: false };
  const selector = given.length === 0 ? undefined : defaultSelector(pod);
  if (selector === undefined) return { constraints: [], system: defaults.system };
  return { constraints: given.map((constraint) => ({ ...read(constraint, pod), selector })), system: defaults.system };
}

function read(constraint: TopologySpreadConstraint, pod: Pod): SpreadConstraint {
  const { maxSkew, topologyKey, labelSelector, matchLabelKeys, minDomains, nodeAffinityPolicy, nodeTaintsPolicy } = constraint;
  return {
    maxSkew,
    topologyKey,
    // A missing selector matches no pod, which is expressed as an unsatisfiable requirement.
    selector: selectorWithKeys(labelSelector, matchLabelKeys, pod) ?? [{ key: '', operator: 'in', values: [] }],
    minDomains: minDomains ?? 1,
    honorsAffinity: nodeAffinityPolicy !== 'Ignore',
    honorsTaints: nodeTaintsPolicy === 'Honor',
  };
}

export function selects({ selector }: SpreadConstraint, pod: Pod): boolean {
  return matchesRequirements(selector, pod.metadata.labels ?? {});
}

/** Whether the constraint's `nodeAffinityPolicy` and `nodeTaintsPolicy` include this node in the skew calculation. */
export function includesNode({ honorsAffinity, honorsTaints }: SpreadConstraint, pod: Pod, { node }: NodeInfo): boolean {
  if (node === undefined) return false;
  if (honorsAffinity && !matchesRequiredNodes(pod, node)) return false;
  return !honorsTaints || untoleratedTaint(node.spec?.taints, pod.spec.tolerations, hardEffects) === undefined;
}

export function hasAllKeys(constraints: readonly SpreadConstraint[], node: NodeInfo): boolean {
  return constraints.every(({ topologyKey }) => node.labels[topologyKey] !== undefined);
}

/**
 * Counts the non-terminating pods on the node that are in the namespace of `pod` and match the constraint's
 * selector. An empty selector matches none.
 */
export function countSiblings(constraint: SpreadConstraint, pod: Pod, node: NodeInfo): number {
  if (constraint.selector.length === 0) return 0;
  let count = 0;
  for (const { pod: other } of node.pods()) {
    const { namespace, deletionTimestamp } = other.metadata;
    if (namespace === pod.metadata.namespace && deletionTimestamp === undefined && selects(constraint, other)) count++;
  }
  return count;
}
