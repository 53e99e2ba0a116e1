import type { KubernetesObject, Persisted } from '@flotilla/api';
import type { Target } from '@flotilla/cluster';

/** `replace` and `await` are for Jobs. */
export type Action = 'create' | 'update' | 'replace' | 'await' | 'keep';

/** What a release does with one object. Its `object` is what will be applied. */
export interface Step extends Target {
  readonly action: Action;
  /** The object as the plan found it. */
  readonly live: Persisted | undefined;
  /** The object as the API server would store it, if it could check it. */
  readonly result: KubernetesObject | undefined;
  /** What changes, or why a Job runs. It has no values of Secrets. */
  readonly details: readonly string[];
  /** Whether an autoscaler decides on `spec.replicas`. */
  readonly keepsReplicas: boolean;
  /** Whether the step gives an existing workload another pod template. */
  readonly changesTemplate: boolean;
  readonly changesOutsideTemplate: boolean;
  readonly changesSpec: boolean;
  /** Whether it changes the values of an existing Secret or ConfigMap. */
  readonly changesData: boolean;
  /** The Secrets and ConfigMaps that have changed since the workload's pods were released. */
  readonly changedConfiguration: readonly string[];
  /** The revision of a workload to go back to, unless that is the one which this step asks for. */
  readonly earlierRevision: string | undefined;
  /** Whether the workload has that revision until this step is applied. */
  readonly isAtEarlierRevision: boolean;
}

export interface Plan {
  readonly steps: readonly Step[];
  readonly warnings: readonly string[];
  readonly unchecked: readonly string[];
}
