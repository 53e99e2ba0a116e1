import {
  currentProbeResult,
  type Node,
  type NodeCondition,
  type Persisted,
  probeConditions,
  resourceTypes,
  respondsToProbes,
  unreachedNodes,
  WireguardTopology,
} from '@flotilla/api';
import { type Finding, finding, refOf } from '../finding.ts';
import { predatesRepair, recoveryTimes } from '../repairs.ts';
import { listText } from '../text.ts';
import type { View } from '../view.ts';
import { isSilent, kubeletUnreachable } from './kubelet-probe.ts';

/** A node's report that its probes to another node fail. */
interface BrokenLink {
  readonly ends: readonly [from: Persisted<Node>, to: Persisted<Node>];
  readonly result: NodeCondition;
}

/** By the condition's reason, from the most basic fault: a link that one end finds silent is not also reported for its MTU. */
const faults = {
  NoReply: {
    reason: 'PodNetworkDown',
    effect: 'Pod traffic is lost',
    fix: 'Allow UDP 8472 (VXLAN) or 51820 (WireGuard) between the nodes, also in security groups. Direct routes need a network that carries pod addresses.',
  },
  LargePacketsLost: {
    reason: 'PodNetworkMtu',
    effect: 'Full-size packets of pods are lost',
    fix: "Lower the MTU of the nodes' interfaces to that of the path between them, then recreate the pods.",
  },
  NoIPv6Reply: {
    reason: 'PodNetworkIPv6Down',
    effect: 'IPv6 pod traffic is lost',
    fix: 'Enable IPv6 and its forwarding on the nodes, and allow it between them.',
  },
} as const;

/** The faults that a node finds on itself, by the condition's reason. They explain its broken links. */
const ownFaults = {
  ForwardingBlocked: {
    cause: (name: string) => `Node ${name} does not forward the traffic of its pods`,
    fix: 'On that node, set net.ipv4.ip_forward=1, and run this for the rules that the host firewall lacks.',
    command: 'sudo flotilla doctor',
  },
  RoutingRuleConflict: {
    cause: (name: string) => `A routing rule of another program, such as a VPN, diverts the cluster's traffic on node ${name}`,
    fix: "On that node, give the rule a priority above 80, such as 5000, so that it follows Flotilla's. This lists the rules:",
    command: 'ip rule; ip -6 rule',
  },
} as const;

/** Whether a node's fault with this reason affects all traffic of its pods. */
export function isOwnNetworkFault(reason: string | undefined): reason is keyof typeof ownFaults {
  return Object.hasOwn(ownFaults, reason ?? '');
}

function failureOf(node: Node): NodeCondition | undefined {
  const result = currentProbeResult(node, probeConditions.podNetwork);
  return result?.status === 'True' ? result : undefined;
}

/** The faults of the pod network that involve this node. All broken links that share nodes are one fault. */
export function podNetworkProblems(view: View, node: Persisted<Node>): readonly Finding[] {
  const { name } = node.metadata;
  const own = failureOf(node);
  if (own !== undefined && isOwnNetworkFault(own.reason) && respondsToProbes(node)) {
    const { cause, ...advice } = ownFaults[own.reason];
    return [finding(node, { reason: own.reason, cause: cause(name), evidence: [own.message], ...advice })];
  }

  const links = brokenLinks(view);
  const reported = new Set<string>();
  return Object.entries(faults).flatMap(([kind, fault]) => {
    const ofKind = links.filter((link) => link.result.reason === kind && !reported.has(pairOf(link)));
    for (const link of ofKind) reported.add(pairOf(link));
    const connected = linksAround(name, ofKind);
    return connected.length === 0 ? [] : describe(connected, fault);
  });
}

function pairOf({ ends }: BrokenLink): string {
  return String(ends.map(({ metadata }) => metadata.name).sort());
}

/** The broken links, without those to a node whose own problem explains them. */
function brokenLinks(view: View): readonly BrokenLink[] {
  const nodes = view.list(resourceTypes.nodes) ?? [];
  const links = nodes.flatMap((from) => {
    const result = failureOf(from);
    if (result === undefined) return [];
    return unreachedNodes(result).flatMap((name): BrokenLink | [] => {
      const to = view.get(resourceTypes.nodes, undefined, name);
      return to && !predatesRepair(view, result, [from, to].flatMap(recoveryTimes)) ? { ends: [from, to], result } : [];
    });
  });
  if (links.length === 0) return [];
  const wireguard = new WireguardTopology(nodes);
  const isExplained = (node: Persisted<Node>) =>
    !respondsToProbes(node) ||
    isOwnNetworkFault(failureOf(node)?.reason) ||
    isSilent(view, node) ||
    kubeletUnreachable(view, node).length > 0 ||
    wireguard.problem(node.metadata.name) !== undefined;
  const explained = new Set([...new Set(links.flatMap(({ ends }) => ends))].filter(isExplained));
  return links.filter(({ ends }) => !ends.some((end) => explained.has(end)));
}

/** The links of the connected component that contains the node. */
function linksAround(name: string, links: readonly BrokenLink[]): readonly BrokenLink[] {
  const neighbours = new Map<string, string[]>();
  for (const { ends } of links)
    for (const [a, b] of [ends, [ends[1], ends[0]]] as const)
      neighbours.set(a.metadata.name, [...(neighbours.get(a.metadata.name) ?? []), b.metadata.name]);
  const reached = new Set([name]);
  for (const member of reached) for (const other of neighbours.get(member) ?? []) reached.add(other);
  return links.filter(({ ends }) => reached.has(ends[0].metadata.name));
}

/** Blames the one node that all links have in common. Without one, the fault is between the nodes. */
function describe(links: readonly BrokenLink[], { reason, effect, fix }: (typeof faults)[keyof typeof faults]): Finding | [] {
  const nodes = [...new Set(links.flatMap(({ ends }) => ends))].sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
  const common = nodes.filter((node) => links.every(({ ends }) => ends.includes(node)));
  const culprit = common.length === 1 ? common[0] : undefined;
  const subject = culprit ?? nodes[0];
  if (subject === undefined) return [];
  const others = listText(nodes.filter((node) => node !== culprit).map(({ metadata }) => metadata.name));
  const reports = new Set(links.map(({ ends, result }) => `${ends[0].metadata.name}: ${result.message}`));
  const problem = finding(subject, {
    reason,
    cause: `${effect} between ${culprit ? `node ${culprit.metadata.name} and the other nodes` : `nodes ${others}`}`,
    evidence: [...reports].slice(0, 2),
    fix: `${fix} This checks a node's own firewall:`,
    command: 'sudo flotilla doctor',
  });
  return { ...problem, affected: (culprit ? [culprit] : nodes).map(refOf) };
}
