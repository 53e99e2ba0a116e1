import { jsonText, type Pod } from '@flotilla/api';
import { CachedCounts } from '../../cache/cached-counts.js';
import type { NodeInfo } from '../../cache/node-info.js';
import type { Snapshot } from '../../cache/snapshot.js';
import { type DomainContribution, TopologyCounts } from '../../cache/topology-counts.js';
import { countSiblings, hasAllKeys, includesNode, type SpreadConstraint } from './constraints.js';

/** For each constraint, the number of matching pods per topology domain. */
export type SiblingCounts = readonly TopologyCounts[];

/** Counts matching pods per topology domain, cached for pods with the same constraints. */
export class SiblingCounter {
  readonly #kept = new CachedCounts<SiblingCounts>();

  /** @param needsAllKeys exclude nodes that lack the topology key of any constraint */
  count(constraints: readonly SpreadConstraint[], needsAllKeys: boolean, pod: Pod, snapshot: Snapshot): SiblingCounts {
    const { nodeSelector, affinity, tolerations } = pod.spec;
    const key = jsonText([
      ...[pod.metadata.namespace, constraints, needsAllKeys],
      ...[nodeSelector, affinity?.nodeAffinity, tolerations],
    ]);
    return this.#kept.of(key, snapshot, () => {
      const all = constraints.map(() => new TopologyCounts());
      const sharesOf = (node: NodeInfo) => {
        const shares: DomainContribution[] = [];
        if (needsAllKeys && !hasAllKeys(constraints, node)) return shares;
        for (const [i, constraint] of constraints.entries()) {
          const { topologyKey } = constraint;
          const to = all[i];
          const domain = node.labels[topologyKey];
          if (to === undefined || domain === undefined || !includesNode(constraint, pod, node)) continue;
          shares.push({ to, topologyKey, domain, amount: countSiblings(constraint, pod, node) });
        }
        return shares;
      };
      return { counts: all, sharesOf };
    });
  }
}
