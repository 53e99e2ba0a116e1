import { claimNamesOf } from '@flotilla/api';
import { pick, type Random } from '@flotilla/base';
import {
  CycleState,
  FitError,
  type Framework,
  fitMessage,
  hasHardSpread,
  type NamedRejection,
  type NodeInfo,
  noNodesMessage,
  type PodInfo,
  type Snapshot,
  withNode,
} from '@flotilla/scheduling';
import { extenderPlugin } from './extenders/extender.js';
import type { ExtenderFilterResult } from './extenders/extenders.js';
import { feasibleNodesMin, feasiblePercentMin } from './limits.js';
import type { Nominator } from './nominator.js';

/** No node is feasible. Preemption on one of the rejected nodes may help. */
export interface NoFeasibleNode {
  readonly rejections: ReadonlyMap<string, NamedRejection>;
  readonly error: FitError;
}

/**
 * Selects a node for one pod at a time. It runs synchronously, so that the cluster snapshot cannot change
 * during a search.
 */
export class NodeFinder {
  readonly #framework: Framework;
  readonly #nominator: Nominator;
  readonly #random: Random;
  readonly #percentageToScore: number | undefined;
  /** Where the last search stopped, so that partial searches cover all nodes in turn. */
  #start = 0;

  constructor(framework: Framework, nominator: Nominator, random: Random, percentageToScore?: number) {
    this.#percentageToScore = percentageToScore;
    this.#framework = framework;
    this.#nominator = nominator;
    this.#random = random;
  }

  /** The feasible nodes to offer to extenders. */
  shortlist(pod: PodInfo, snapshot: Snapshot): readonly NodeInfo[] {
    const state = new CycleState();
    const { rejection, nodeNames } = this.#framework.preFilter(state, pod, snapshot);
    if (rejection !== undefined || snapshot.nodes.length === 0) return [];
    const feasible = this.#feasible(state, pod, nodeNames, snapshot, new Map());
    const nominated = this.#nominatedNode(state, pod, snapshot);
    return nominated === undefined || feasible.includes(nominated) ? feasible : [nominated, ...feasible];
  }

  find(state: CycleState, pod: PodInfo, snapshot: Snapshot, verdict?: ExtenderFilterResult): NodeInfo | NoFeasibleNode {
    if (snapshot.nodes.length === 0) return { rejections: new Map(), error: new FitError(noNodesMessage, new Set()) };
    const outcome = this.#framework.preFilter(state, pod, snapshot);
    const rejections = new Map<string, NamedRejection>();
    if (outcome.rejection !== undefined) {
      const { reasons, plugin } = outcome.rejection;
      for (const { name } of snapshot.nodes) rejections.set(name, outcome.rejection);
      return {
        rejections,
        error: new FitError(fitMessage(snapshot.nodes.length, rejections, reasons.join(', ')), new Set([plugin])),
      };
    }
    const nominated = this.#nominatedNode(state, pod, snapshot);
    if (nominated !== undefined && verdict?.rejection(nominated.name) === undefined) return nominated;
    const feasible = this.#feasible(state, pod, outcome.nodeNames, snapshot, rejections, verdict);
    if (feasible.length > 0) return this.#best(state, pod, feasible, snapshot, verdict);
    const rejectedBy = new Set([...rejections.values()].map(({ plugin }) => plugin).concat(outcome.narrowedBy));
    for (const { name } of snapshot.nodes) {
      if (rejections.has(name)) continue;
      rejections.set(name, preFilterRejection(outcome.narrowedBy));
    }
    if (rejectedBy.has(extenderPlugin)) rejectedBy.clear(); // extenders have no queueing hints, so any event retries the pod
    return { rejections, error: new FitError(fitMessage(snapshot.nodes.length, rejections), rejectedBy) };
  }

  /** Why the pod does not fit on the node in this snapshot, which may be hypothetical. */
  rejection(pod: PodInfo, node: NodeInfo, snapshot: Snapshot): NamedRejection | undefined {
    const state = new CycleState();
    const { rejection, nodeNames, narrowedBy } = this.#framework.preFilter(state, pod, snapshot);
    if (rejection !== undefined) return rejection;
    return nodeNames?.has(node.name) === false ? preFilterRejection(narrowedBy) : this.#filter(state, pod, node, snapshot);
  }

  /** Runs the Filter plugins on a node, taking into account the pods of equal or higher priority that are nominated to it. */
  #filter(state: CycleState, pod: PodInfo, node: NodeInfo, snapshot: Snapshot): NamedRejection | undefined {
    const promised = this.#nominator.on(node.name, pod);
    if (promised.length > 0) {
      const full = node.clone();
      for (const other of promised) full.addPod(other);
      let fullState = state;
      // PreFilter scans the whole cluster, so rerun it only if a nominated pod may exclude this
      // pod.
      if (promised.some((other) => mayExclude(other, pod, state))) {
        fullState = new CycleState();
        const { rejection } = this.#framework.preFilter(fullState, pod, withNode(snapshot, full));
        if (rejection !== undefined) return rejection;
      }
      const rejection = this.#framework.filter(fullState, pod, full);
      if (rejection !== undefined) return rejection;
    }
    // Filter without the nominated pods too: they may never be bound, so they cannot satisfy an
    // affinity.
    return this.#framework.filter(state, pod, node);
  }

  /** Returns the pod's nominated node if the pod now fits there. That node is then used without searching the others. */
  #nominatedNode(state: CycleState, pod: PodInfo, snapshot: Snapshot): NodeInfo | undefined {
    const node = snapshot.get(pod.pod.status?.nominatedNodeName ?? '');
    return node !== undefined && this.#filter(state, pod, node, snapshot) === undefined ? node : undefined;
  }

  #feasible(
    state: CycleState,
    pod: PodInfo,
    nodeNames: ReadonlySet<string> | undefined,
    snapshot: Snapshot,
    rejections: Map<string, NamedRejection>,
    verdict?: ExtenderFilterResult,
  ): readonly NodeInfo[] {
    const nodes = nodeNames === undefined ? snapshot.nodes : snapshot.nodes.filter(({ name }) => nodeNames.has(name));
    const enough = nodesToFind(nodes.length, this.#percentageToScore);
    const feasible: NodeInfo[] = [];
    const rejected: [string, NamedRejection][] = [];
    let looked = 0;
    for (; looked < nodes.length && feasible.length < enough; looked++) {
      const node = nodes[(this.#start + looked) % nodes.length];
      if (node === undefined) continue;
      const rejection = this.#filter(state, pod, node, snapshot) ?? verdict?.rejection(node.name);
      if (rejection === undefined) feasible.push(node);
      else rejected.push([node.name, rejection]);
    }
    this.#start = (this.#start + looked) % snapshot.nodes.length;
    if (feasible.length === 0) for (const [name, rejection] of rejected) rejections.set(name, rejection);
    return feasible;
  }

  #best(
    state: CycleState,
    pod: PodInfo,
    feasible: readonly NodeInfo[],
    snapshot: Snapshot,
    verdict?: ExtenderFilterResult,
  ): NodeInfo {
    const [only] = feasible;
    if (feasible.length === 1 && only !== undefined) return only;
    const scores = this.#framework.score(state, pod, feasible, snapshot);
    let max = Number.NEGATIVE_INFINITY;
    let best: NodeInfo[] = [];
    for (const [i, node] of feasible.entries()) {
      const score = (scores[i] ?? 0) + (verdict?.score(node.name) ?? 0);
      if (score > max) {
        max = score;
        best = [];
      }
      if (score === max) best.push(node);
    }
    return pick(this.#random, best);
  }
}

function preFilterRejection(narrowedBy: readonly string[]): NamedRejection {
  const reasons = [`node(s) didn't satisfy plugin(s) [${narrowedBy.join(' ')}]`];
  return { reasons, unresolvable: true, plugin: narrowedBy[0] ?? '' };
}

/** Whether a nominated pod may exclude `pod` by anti-affinity, spreading or an exclusive claim. */
function mayExclude(nominated: PodInfo, { pod, requiredAntiAffinity }: PodInfo, state: CycleState): boolean {
  if (nominated.requiredAntiAffinity.length + requiredAntiAffinity.length > 0) return true;
  if (nominated.pod.metadata.namespace !== pod.metadata.namespace) return false;
  const claims = claimNamesOf(nominated.pod);
  return hasHardSpread(state) || claimNamesOf(pod).some((name) => claims.includes(name));
}

/** How many feasible nodes to score: all in a small cluster, and by default 50 % to 5 % in a large one. */
export function nodesToFind(nodeCount: number, percentageToScore?: number): number {
  if (nodeCount < feasibleNodesMin) return nodeCount;
  const percent = percentageToScore ?? Math.max(feasiblePercentMin, 50 - Math.floor(nodeCount / 125));
  return Math.max(feasibleNodesMin, Math.floor((nodeCount * percent) / 100));
}
