import type { Persisted } from '@flotilla/api';
import type { Target } from '@flotilla/cluster/internal/apply.js';

/** `replace` and `await` are for Jobs. */
export type Action = 'create' | 'update' | 'replace' | 'await' | 'keep';

/** What a release does with one object. Its `object` is what will be applied. */
export interface Step extends Target {
  readonly action: Action;
  /** The object as the plan found it. */
  readonly live: Persisted | undefined;
  /** What changes, or why a Job runs. It has no values of Secrets. */
  readonly details: readonly string[];
  /** Whether an autoscaler decides on `spec.replicas`. */
  readonly keepsReplicas: boolean;
  /** Whether the step gives an existing workload another pod template. */
  readonly changesTemplate: boolean;
  /** The Secrets and ConfigMaps that have changed since the workload's pods were released. */
  readonly changedConfiguration: readonly string[];
  /** The revision of a workload that was last seen ready, unless that is the one which this step asks for. */
  readonly earlierRevision: string | undefined;
}

export interface Plan {
  readonly steps: readonly Step[];
  readonly warnings: readonly string[];
  readonly unchecked: readonly string[];
}
