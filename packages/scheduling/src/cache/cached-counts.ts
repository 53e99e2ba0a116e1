import { countsKeptMax } from '../limits.js';
import type { ChangeLog } from './change-log.js';
import type { NodeInfo } from './node-info.js';
import type { Snapshot } from './snapshot.js';
import type { Share } from './topology-counts.js';

/** Something to be counted over all nodes, node by node. */
export interface Census<Counts> {
  readonly counts: Counts;
  /** What the node adds to them; depends on the node, its pods and what the census is for, and on nothing else. */
  sharesOf(node: NodeInfo): readonly Share[];
}

interface Kept<Counts> {
  readonly census: Census<Counts>;
  readonly shares: Map<string, readonly Share[]>;
  /** What has been counted so far. */
  log: ChangeLog | undefined;
  position: number;
}

/**
 * Counts over all nodes, kept from one pod to the next of the same kind: then only nodes that have changed are looked at. Of a cluster as it
 * might be, all are counted.
 */
export class KeptCounts<Counts> {
  readonly #kept = new Map<string, Kept<Counts>>();

  /** @param key tells all that the census depends on, except nodes and their pods */
  of(key: string, snapshot: Snapshot, begin: () => Census<Counts>): Counts {
    const { changes } = snapshot;
    if (changes === undefined) return countAll(begin(), snapshot).census.counts;
    let kept = this.#kept.get(key);
    this.#kept.delete(key);
    const changed = kept?.log === changes ? changes.since(kept.position) : undefined;
    if (kept === undefined || changed === undefined) kept = countAll(begin(), snapshot);
    else for (const name of changed) recount(kept, name, snapshot.get(name));
    kept.log = changes;
    kept.position = changes.position;
    this.#kept.set(key, kept); // as the latest
    const [oldest] = this.#kept.keys();
    if (oldest !== undefined && this.#kept.size > countsKeptMax) this.#kept.delete(oldest);
    return kept.census.counts;
  }
}

function countAll<Counts>(census: Census<Counts>, { nodes }: Snapshot): Kept<Counts> {
  const kept: Kept<Counts> = { census, shares: new Map(), log: undefined, position: 0 };
  for (const node of nodes) recount(kept, node.name, node);
  return kept;
}

function recount<Counts>({ census, shares }: Kept<Counts>, name: string, node: NodeInfo | undefined): void {
  for (const share of shares.get(name) ?? []) share.to.remove(share);
  const now = node === undefined ? [] : census.sharesOf(node);
  for (const share of now) share.to.add(share);
  if (now.length > 0) shares.set(name, now);
  else shares.delete(name);
}
