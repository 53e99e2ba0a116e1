import type { Node, Persisted } from '@flotilla/api';
import { type Analysis, type Finding, finding } from '../finding.js';
import { kubectl } from '../text.js';
import { conditionOf, type View } from '../view.js';

const pressures: Readonly<Record<string, string>> = {
  MemoryPressure: 'Move pods to other nodes, or set memory limits on the largest.',
  DiskPressure: 'Free disk space on the node: unused images, logs and emptyDir volumes.',
  PIDPressure: 'Find the pod that starts too many processes.',
  NetworkUnavailable: "Check the node's pod network.",
};

export function analyseNode(_view: View, node: Persisted<Node>): Analysis {
  const { name } = node.metadata;
  const down = nodeDown(node);
  const findings = Object.entries(pressures).flatMap(([reason, fix]) => {
    const condition = conditionOf(node, reason, 'True');
    return condition === undefined
      ? []
      : finding(node, { reason, cause: `Node ${name} has ${reason}`, evidence: [condition.message], fix });
  });
  if (node.spec?.unschedulable === true) {
    const cause = `Node ${name} is cordoned and accepts no new pods`;
    const command = kubectl(undefined, 'uncordon', name);
    findings.push(
      finding(node, { reason: 'NodeCordoned', cause, fix: 'Uncordon it when its maintenance is finished.', command }),
    );
  }
  return {
    summary: `Node ${name} is ${conditionOf(node, 'Ready', 'True') ? 'Ready' : 'NotReady'}.`,
    findings: [...down, ...findings],
  };
}

/** What takes the node's pods down with it. */
export function nodeDown(node: Persisted<Node>): readonly Finding[] {
  const { name } = node.metadata;
  const ready = node.status?.conditions?.find(({ type }) => type === 'Ready');
  if (ready?.status === 'True') return [];
  const isSilent = ready?.status !== 'False';
  return [
    finding(node, {
      reason: isSilent ? 'NodeUnreachable' : 'NodeNotReady',
      cause: isSilent
        ? `Node ${name} is unreachable: its kubelet sends no heartbeats`
        : `Node ${name} is not ready: ${ready.message}`,
      evidence: [ready?.lastTransitionTime && `Ready is ${ready.status} since ${ready.lastTransitionTime}.`],
      fix: isSilent
        ? 'Check that the host is up, its kubelet runs, and it can reach the API server.'
        : "Check the kubelet's log on that host.",
      command: 'flotilla status',
    }),
  ];
}
