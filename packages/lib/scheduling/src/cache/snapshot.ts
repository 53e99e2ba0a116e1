import type { ChangeLog } from './change-log.js';
import type { NodeInfo } from './node-info.js';

/** The cluster as one scheduling cycle sees it. Cycles are synchronous, so that nothing in it changes while one runs. */
export interface Snapshot {
  /** The existing nodes, ordered round-robin by zone. */
  readonly nodes: readonly NodeInfo[];
  get(name: string): NodeInfo | undefined;
  /** How many of the nodes have an image, by each of its names. */
  imageNodes(name: string): number;
  /** undefined for a hypothetical snapshot. */
  readonly changes: ChangeLog | undefined;
  /** For a hypothetical snapshot: the real one's change log, and the nodes that differ from it. */
  readonly basis?: { readonly changes: ChangeLog | undefined; readonly replaced: readonly string[] };
}

/** A hypothetical snapshot with one node replaced. */
export function withNode(snapshot: Snapshot, changed: NodeInfo): Snapshot {
  return {
    nodes: snapshot.nodes.map((node) => (node.name === changed.name ? changed : node)),
    get: (name) => (name === changed.name ? changed : snapshot.get(name)),
    imageNodes: (name) => snapshot.imageNodes(name),
    changes: undefined,
    basis: {
      changes: snapshot.changes ?? snapshot.basis?.changes,
      replaced: [...(snapshot.basis?.replaced ?? []), changed.name],
    },
  };
}
