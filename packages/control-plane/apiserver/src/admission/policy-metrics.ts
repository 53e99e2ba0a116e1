import type { Metrics } from '@flotilla/process';
import { Counter, Histogram } from 'prom-client';

/** A failed check of a ValidatingAdmissionPolicy. As in Kubernetes, checks that pass are not recorded. */
interface FailedCheck {
  readonly policy: string;
  readonly binding: string;
  /** A validation action, or `Allow` for an error that `failurePolicy` ignores. */
  readonly action: string;
  readonly message: string;
  /** The time for all checks of the policy. */
  readonly seconds: number;
}

export type RecordFailedCheck = (check: FailedCheck) => void;

export function policyMetrics(registry: Metrics['registry']): RecordFailedCheck {
  const prefix = 'apiserver_validating_admission_policy_check';
  const common = { labelNames: ['policy', 'policy_binding', 'error_type', 'enforcement_action'], registers: [registry] };
  const total = new Counter({ ...common, name: `${prefix}_total`, help: 'Failed checks of validating admission policies.' });
  const durations = new Histogram({
    ...common,
    name: `${prefix}_duration_seconds`,
    help: 'Evaluation time of the policy of each failed check.',
    buckets: [5e-7, 0.001, 0.01, 0.1, 1],
  });
  return ({ policy, binding, action, message, seconds }) => {
    const labels = { policy, policy_binding: binding, error_type: errorType(message), enforcement_action: action.toLowerCase() };
    total.inc(labels);
    durations.observe(labels, seconds);
  };
}

function errorType(message: string): string {
  if (message.includes('out of cost budget')) return 'out_of_budget';
  return message.startsWith('compilation error') ? 'compile_error' : 'invalid_error';
}
