import {
  currentProbeResult,
  failingProcesses,
  type Node,
  type NodeCondition,
  type Persisted,
  probeConditions,
  resourceTypes,
} from '@flotilla/api';
import { type Finding, finding, refOf } from '../finding.ts';
import { predatesRepair, recoveryTimes } from '../repairs.ts';
import { listText } from '../text.ts';
import { type View, writeTimes } from '../view.ts';
import { dnsAddon } from './addons.ts';
import { dnsProblems } from './dns.ts';
import { slicesOf } from './endpoints.ts';
import { kernelLimitAdvice } from './kernel-limits.ts';
import { isSilent, kubeletUnreachable } from './kubelet-probe.ts';
import { podNetworkProblems } from './pod-network.ts';
import { storeProblems } from './store.ts';

/** What the built-in probes have found that involves this node. A fault that another one explains is omitted. */
export function probeProblems(view: View, node: Persisted<Node>): readonly Finding[] {
  if (isSilent(view, node)) return [];
  const network = podNetworkProblems(view, node);
  const isDnsExplained = () =>
    failingProcesses(node).some(({ component }) => component === 'dns' || component === 'proxy') ||
    dnsProblems(view).some(({ reason }) => reason === 'NoEndpoints');
  const service = network.length === 0 ? serviceProblem(view, node) : [];
  const dns = [...service, ...upstreamProblem(view, node)];
  return [
    ...processProblem(view, node),
    ...kubeletUnreachable(view, node),
    ...network,
    ...(dns.length === 0 || isDnsExplained() ? [] : dns),
  ];
}

function processProblem(view: View, node: Persisted<Node>): readonly Finding[] {
  const { name } = node.metadata;
  const addresses = (node.status?.addresses ?? []).map(({ address }) => `(${address})`);
  const isInStoreReport = () => storeProblems(view).some(({ cause }) => addresses.some((address) => cause.includes(address)));
  const clauses = failingProcesses(node)
    .filter(({ component }) => !(['store', 'apiserver', 'metrics'].includes(component) && isInStoreReport()))
    .map(({ clause }) => clause);
  return clauses.length === 0 ? [] : [processFinding(node, `node ${name}`, clauses)];
}

/** @param clauses each starts with the name of a process, with `the network` or with `the limit` */
export function processFinding(host: Persisted, place: string, clauses: readonly string[]): Finding {
  return finding(host, { reason: 'ProcessProblem', cause: `On ${place}, ${clauses.join('; ')}`, ...processAdvice(clauses) });
}

function processAdvice(clauses: readonly string[]): { readonly fix: string; readonly command?: string } {
  if (clauses.some((clause) => clause.endsWith('"flotilla lab"'))) {
    return { fix: 'Undo the injected fault on that host.', command: 'flotilla lab undo' };
  }

  const stopped = clauses.flatMap((clause) => /^([a-z][a-z0-9-]*) is stopped$/.exec(clause)?.[1] ?? []);
  if (stopped.length > 0) return { fix: 'Start it on that host.', command: `flotilla start ${stopped.join(' ')}` };

  return (
    clauses.map(kernelLimitAdvice).find(Boolean) ?? {
      fix: "Read the process's last error on that host.",
      command: 'flotilla status',
    }
  );
}

/** One finding for all nodes that have the same problem as `node`, because they most likely share its cause. */
function sharedProblem(
  view: View,
  node: Persisted<Node>,
  resultOf: (node: Node) => NodeCondition | undefined,
  parts: (names: string) => { readonly reason: string; readonly cause: string; readonly fix: string; readonly command?: string },
): readonly Finding[] {
  const result = resultOf(node);
  if (result === undefined) return [];
  const nodes = (view.list(resourceTypes.nodes) ?? [node]).filter((peer) => resultOf(peer) !== undefined);
  const names = `${nodes.length === 1 ? 'node' : 'nodes'} ${listText(nodes.map(({ metadata }) => metadata.name))}`;
  return [{ ...finding(node, { ...parts(names), evidence: [result.message], scope: 'nodes' }), affected: nodes.map(refOf) }];
}

function serviceProblem(view: View, node: Persisted<Node>): readonly Finding[] {
  const resultOf = (peer: Node) => {
    const result = currentProbeResult(peer, probeConditions.service);
    if (result?.status !== 'True') return undefined;
    const ofDns = (slicesOf(view, dnsAddon.namespace, dnsAddon.service) ?? []).flatMap(writeTimes);
    return predatesRepair(view, result, [...recoveryTimes(peer), ...ofDns]) ? undefined : result;
  };
  return sharedProblem(view, node, resultOf, (names) => ({
    reason: 'ServicesUnreachable',
    cause: `Pods on ${names} cannot reach the Service of cluster DNS`,
    fix: 'Run this there. It prints the rules that the host firewall lacks.',
    command: 'sudo flotilla doctor',
  }));
}

/** A node that has never resolved an outside name may be offline by design, unless other nodes resolve them. */
function upstreamProblem(view: View, node: Persisted<Node>): readonly Finding[] {
  const upstreamOf = (peer: Node) => currentProbeResult(peer, probeConditions.upstreamDns);
  if (upstreamOf(node)?.status !== 'True' && upstreamOf(node)?.reason !== 'NeverResolved') return [];
  const isOnline = view.list(resourceTypes.nodes)?.some((peer) => upstreamOf(peer)?.status === 'False');
  const resultOf = (peer: Node) => {
    const result = upstreamOf(peer);
    const isFailing = result?.status === 'True' || (isOnline && result?.reason === 'NeverResolved');
    return isFailing ? result : undefined;
  };
  return sharedProblem(view, node, resultOf, (names) => ({
    reason: 'UpstreamDnsDown',
    cause: `Pods on ${names} resolve no outside names: the upstream resolvers fail`,
    fix: 'Check that the name servers in /etc/resolv.conf respond there, and do not forward to a node of this cluster.',
  }));
}
