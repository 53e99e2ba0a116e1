import type { Persisted, Pod } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';

/** The scheduler's view of one node for one pod. */
export interface NodePlacement {
  readonly node: string;
  /** Why the pod cannot run there; empty if it can. */
  readonly obstacles: readonly string[];
  /** The weighted score from each plugin. */
  readonly scores: Readonly<Record<string, number>>;
}

/** Runs the scheduler's own filters and scores on the cluster as it is now. They are large, so they are loaded on demand. */
export async function placementOf(client: ApiClient, pod: Persisted<Pod>): Promise<readonly NodePlacement[]> {
  const { explain } = await import('@flotilla/scheduling/explain');
  return (await explain(client, pod)).nodes;
}
