import { avoidanceReport, probeConditions } from '@flotilla/api';
import { errorMessage, type Ip, isInCidr } from '@flotilla/base';
import type { NodeProbeResult } from '@flotilla/system';
import type { Echo } from '../avoidance/ask-pods.ts';
import { readAvoided, writeAvoided } from '../avoidance/avoided-file.ts';
import { attemptTcp } from '../avoidance/check.ts';
import { LostFlows } from '../avoidance/lost-flows.ts';
import { PeerMonitor } from '../avoidance/peer-monitor.ts';
import { peerKey, planPeers } from '../avoidance/peers.ts';
import { Responder } from '../avoidance/responder.ts';
import { InterruptedCommandError } from '../command.ts';
import { podCidrs } from '../plan/plan-routes.ts';
import type { Rule } from '../plan/rule.ts';
import { Unreachable } from '../plan/unreachable.ts';
import { ownProbeAddresses } from '../probes/run-probes.ts';
import { SyncLoop } from '../sync-loop.ts';
import type { ProxyNode } from './node.ts';

/** Connects the checks of other nodes to the Service rules, the conntrack table and the Node's condition. */
export class Avoidance {
  readonly #node: ProxyNode;
  readonly #monitor: PeerMonitor;
  readonly #responder: Responder;
  readonly #flows: LostFlows;
  readonly #loops: Readonly<Record<'peers' | 'responder' | 'flows', SyncLoop>>;
  /** This node's probe addresses; undefined until the informers have synced. */
  #addresses: readonly Ip[] | undefined;
  #responderState: 'pending' | 'ready' | { readonly problem: string } = 'pending';
  #unreachable = new Unreachable();
  #recorded: readonly string[];
  #echo: Echo = () => () => {};
  #report: (results: readonly NodeProbeResult[]) => void = () => {};

  constructor(node: ProxyNode, usesWireguard: boolean) {
    const { options, context, kernel, informers, requests } = node;
    this.#node = node;
    this.#recorded = options.probeResultsDir === undefined ? [] : readAvoided(options.probeResultsDir, context.log);
    this.#monitor = new PeerMonitor({
      clock: context.clock,
      attempt: attemptTcp,
      echo: (address, onReply) => this.#echo(address, onReply),
      slices: () => informers.slices.list(),
      hostsSharePodPath: usesWireguard,
      inherited: this.#recorded,
      onChanged: () => this.#publish(),
    });
    this.#responder = new Responder(kernel);
    this.#flows = new LostFlows(kernel);

    const watchPeers = async () => {
      this.#watchPeers();
      return true;
    };
    this.#loops = {
      peers: new SyncLoop('choosing the nodes to check', watchPeers, context),
      responder: new SyncLoop("answering other nodes' checks", () => this.#respond(), context),
      flows: new SyncLoop('ending flows to lost pods', () => this.#flows.end().then(() => true), context),
    };

    const onNode = () => this.#loops.peers.changed();
    informers.nodes.addHandler({
      added: onNode,
      updated: (before, after) => {
        if (after.metadata.name === node.config.nodeName || peerKey(before) !== peerKey(after)) onNode();
      },
      deleted: onNode,
    });
    for (const request of ['nodes', 'all'] as const) requests.on(request, () => this.#loops.responder.changed());
  }

  /** What the rules must avoid. Even the first call includes what the previous process avoided. */
  unreachable(): Unreachable {
    if (this.#addresses === undefined) this.#watchPeers();
    return this.#unreachable;
  }

  /** Call it once the kernel has these rules. An entry deleted earlier could be created again by the old ones. */
  applied(rules: readonly Rule[], unreachable: Unreachable): void {
    const silent = this.#node.informers.nodes
      .list()
      .filter((node) => node.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'Unknown'));
    const unheard = new Unreachable(silent.flatMap(podCidrs).map((cidr) => ({ cidr, isGivenUp: false })));
    if (this.#flows.update({ rules, unreachable, unheard })) this.#loops.flows.changed();
  }

  reportTo(report: (results: readonly NodeProbeResult[]) => void): void {
    this.#report = report;
    this.#publish();
  }

  useEcho(echo: Echo): void {
    this.#echo = echo;
  }

  async close(): Promise<void> {
    await Promise.all(Object.values(this.#loops).map((loop) => loop.close()));
    this.#monitor.close();
  }

  /** When the node gains or loses its probe addresses, its `PodNetworkProblem` changes, so this runs then too. */
  #watchPeers(): void {
    const { options, config, informers, clusterCidrs, hasSynced, own } = this.#node;
    if (options.probeResultsDir === undefined || !config.podRoutes || !hasSynced()) return;
    const addresses = ownProbeAddresses(options.probeResultsDir, own(), clusterCidrs);
    if (addresses.join() !== this.#addresses?.join()) this.#loops.responder.changed();
    this.#addresses = addresses;
    const usable = clusterCidrs.filter((cidr) => addresses.some((ip) => isInCidr(ip, cidr)));
    this.#monitor.watch(
      planPeers(informers.nodes.list(), config.nodeName, usable),
      (name) => informers.nodes.get(name) !== undefined,
    );
    this.#publish();
  }

  async #respond(): Promise<boolean> {
    if (this.#addresses === undefined || this.#addresses.length === 0) return true;
    try {
      if (this.#node.informers.nodes.list().length > 1) await this.#responder.answerAt(this.#addresses);
      this.#responderState = 'ready';
    } catch (error) {
      if (error instanceof InterruptedCommandError) throw error;
      this.#responderState = { problem: errorMessage(error) };
    }
    this.#publish();
    return this.#responderState === 'ready';
  }

  #publish(): void {
    const { options, context, requests } = this.#node;
    if (options.probeResultsDir === undefined || this.#addresses === undefined || context.signal.aborted) return;
    const { ranges, avoidedNodes } = this.#monitor;
    if (JSON.stringify(ranges) !== JSON.stringify(this.#unreachable.ranges)) {
      this.#unreachable = new Unreachable(ranges);
      requests.emit('rules');
    }
    const cidrs = ranges.map(({ cidr }) => cidr);
    if (cidrs.join() !== this.#recorded.join()) {
      this.#recorded = cidrs;
      writeAvoided(options.probeResultsDir, cidrs, context.log);
      if (cidrs.length === 0) context.log.info({}, 'Services no longer avoid any node');
      else context.log.warn({ nodes: avoidedNodes, cidrs }, 'Services avoid endpoints that this node cannot reach');
    }
    this.#report(this.#results(avoidedNodes));
  }

  #results(avoidedNodes: readonly string[]): readonly NodeProbeResult[] {
    const state = this.#responderState;
    if (state === 'pending' || this.#addresses?.length === 0) return [];
    if (state === 'ready') return [avoidanceReport(avoidedNodes, this.#monitor.recoveringNodes)];
    const message = `Other nodes cannot route around this one, which needs nftables to answer their checks; run "flotilla doctor" on it: ${state.problem}`;
    return [{ type: probeConditions.avoidance, status: 'Unknown', reason: 'ProbeFailed', message }];
  }
}
