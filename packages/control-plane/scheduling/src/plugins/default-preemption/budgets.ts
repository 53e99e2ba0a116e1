import { matchesLabelSelector, type PodDisruptionBudget } from '@flotilla/api';
import type { PodInfo } from '../../cache/pod-info.js';

export type Budgets = () => readonly PodDisruptionBudget[];

/**
 * @param pods in the order in which they consume the budgets
 * @returns the pods whose eviction would violate a budget
 */
export function podsViolatingBudgets(pods: readonly PodInfo[], budgets: readonly PodDisruptionBudget[]): ReadonlySet<PodInfo> {
  const allowed = new Map(budgets.map((budget) => [budget, budget.status?.disruptionsAllowed ?? 0]));
  return new Set(
    pods.filter((pod) => {
      const touched = budgets.filter((budget) => protects(budget, pod));
      for (const budget of touched) allowed.set(budget, (allowed.get(budget) ?? 0) - 1);
      return touched.some((budget) => (allowed.get(budget) ?? 0) < 0);
    }),
  );
}

/**
 * Whether evicting the pod would consume this PodDisruptionBudget. False if `status.disruptedPods` already
 * lists the pod, or if the selector is empty.
 */
function protects({ metadata, spec, status }: PodDisruptionBudget, { pod }: PodInfo): boolean {
  const { selector = {} } = spec ?? {};
  const isEmpty = Object.keys(selector.matchLabels ?? {}).length + (selector.matchExpressions ?? []).length === 0;
  return (
    !isEmpty &&
    metadata.namespace === pod.metadata.namespace &&
    status?.disruptedPods?.[pod.metadata.name] === undefined &&
    matchesLabelSelector(selector, pod.metadata.labels ?? {})
  );
}
