import type { Node, NodeCondition } from '../generated/types.js';

/**
 * The Node conditions with the results of the built-in probes. As in node-problem-detector, `True` is a problem.
 * The node controller writes `kubelet`; the kubelet writes the others with each of its status updates.
 */
export const probeConditions = {
  podNetwork: 'PodNetworkProblem',
  service: 'ServiceProblem',
  upstreamDns: 'UpstreamDNSProblem',
  processes: 'ProcessProblem',
  kubelet: 'KubeletUnreachable',
} as const;

/** The types of `probeConditions` that the kubelet writes. */
export const nodeProbeConditions: readonly string[] = Object.values(probeConditions).filter(
  (type) => type !== probeConditions.kubelet,
);

/**
 * The result of one of a node's own probes, unless it is stale: the node is not Ready, or its last status update
 * did not include the condition, as after a downgrade. No clocks are compared.
 */
export function currentProbeResult({ status }: Node, type: string): NodeCondition | undefined {
  const result = status?.conditions?.find((one) => one.type === type);
  const ready = result && status?.conditions?.find((one) => one.type === 'Ready');
  return ready?.status === 'True' && ready.lastHeartbeatTime === result?.lastHeartbeatTime ? result : undefined;
}

/** The start of the message of a `PodNetworkProblem`, which `unreachedNodes` parses. */
export function unreachedNodesText(names: readonly string[]): string {
  return `Pods on ${names.join(', ')}`;
}

export function unreachedNodes({ message = '' }: NodeCondition): readonly string[] {
  return /^Pods on ([^\s,]+(?:, [^\s,]+)*)/.exec(message)?.[1]?.split(', ') ?? [];
}

/** The clauses of a node's current `ProcessProblem`, such as `dns is stopped`, with the component that each is about. */
export function failingProcesses(node: Node): readonly { readonly component: string; readonly clause: string }[] {
  const result = currentProbeResult(node, probeConditions.processes);
  if (result?.status !== 'True') return [];
  return (result.message ?? '').split('; ').map((clause) => ({ component: clause.replace(/(-\d+)? .*/s, ''), clause }));
}

/** Whether other nodes can expect replies to their probes. The node's proxy sends those. */
export function respondsToProbes(node: Node): boolean {
  const status = currentProbeResult(node, probeConditions.podNetwork)?.status ?? 'Unknown';
  return status !== 'Unknown' && !failingProcesses(node).some(({ component }) => component === 'proxy');
}
