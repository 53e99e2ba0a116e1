import type { ContainerStatus, Persisted, Pod, PodFailurePolicy, PodFailurePolicyRule } from '@flotilla/api';

/** The result of matching a failed pod against a Job's `podFailurePolicy`. */
export interface FailurePolicyMatch {
  /** Whether the failure counts against the backoff limits. */
  readonly counts: boolean;
  /** The action of the rule that matched. */
  readonly action?: string;
  /** Why the Job fails, if a `FailJob` rule matched. */
  readonly message?: string;
}

/**
 * Matches a failed pod against the policy. The first matching rule applies; without one, the failure counts
 * towards the backoff limit.
 */
export function matchFailurePolicy(policy: PodFailurePolicy | undefined, pod: Persisted<Pod>): FailurePolicyMatch {
  for (const [index, rule] of (policy?.rules ?? []).entries()) {
    const cause = causeOf(rule, pod);
    if (cause === undefined) continue;
    const { action } = rule;
    if (action !== 'FailJob') return { counts: action !== 'Ignore', action };
    return { counts: true, action, message: `${cause} matching ${action} rule at index ${index}` };
  }
  return { counts: true };
}

function causeOf(
  { onExitCodes, onPodConditions }: PodFailurePolicyRule,
  { metadata, status }: Persisted<Pod>,
): string | undefined {
  const pod = `${metadata.namespace}/${metadata.name}`;
  if (onExitCodes !== undefined) {
    const { containerName, operator, values } = onExitCodes;
    const matches = ({ name, state }: ContainerStatus) => {
      const exitCode = state?.terminated?.exitCode ?? 0;
      const chosen = containerName === undefined || containerName === name;
      return chosen && exitCode !== 0 && values.includes(exitCode) === (operator === 'In');
    };
    const container = status?.containerStatuses?.find(matches) ?? status?.initContainerStatuses?.find(matches);
    if (container === undefined) return undefined;
    return `Container ${container.name} for pod ${pod} failed with exit code ${container.state?.terminated?.exitCode}`;
  }
  const condition = status?.conditions?.find((one) =>
    onPodConditions?.some((pattern) => pattern.type === one.type && pattern.status === one.status),
  );
  return condition === undefined ? undefined : `Pod ${pod} has condition ${condition.type}`;
}
