import { isReady, type Node, type Persisted, resourceTypes, WireguardTopology } from '@flotilla/api';
import { type Analysis, type Finding, finding } from '../finding.js';
import { fullDisk } from '../limits.js';
import { kubectl } from '../text.js';
import { conditionOf, type View } from '../view.js';
import { dnsRedundancy } from './dns.js';
import { failingUnstages } from './volume.js';

const pressures: Readonly<Record<string, string>> = {
  MemoryPressure: 'Move pods to other nodes, or set memory limits on the largest.',
  PIDPressure: 'Find the pod that starts too many processes.',
  NetworkUnavailable: "Check the node's pod network.",
};

export function analyseNode(view: View, node: Persisted<Node>): Analysis {
  const { name } = node.metadata;
  const down = nodeDown(view, node);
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
    findings: [...down, ...diskFull(view, node), ...tunnelDown(view, node), ...failingUnstages(view, node), ...findings],
  };
}

/**
 * Reports a node with DiskPressure or a full disk. Disk usage is also read directly, because a local cluster
 * has no disk-based eviction and so never sets DiskPressure.
 */
function diskFull(view: View, node: Persisted<Node>): readonly Finding[] {
  const { name } = node.metadata;
  const pressure = conditionOf(node, 'DiskPressure', 'True');
  const disk = isReady(node) ? view.disk(node) : undefined;
  const isFull = disk !== undefined && disk.availableBytes < Math.min(fullDisk.bytes, fullDisk.fraction * disk.capacityBytes);
  if (!isFull && pressure === undefined) return [];
  const mebibytes = (bytes: number) => `${Math.floor(bytes / 2 ** 20)}Mi`;
  return [
    finding(node, {
      reason: pressure === undefined ? 'DiskFull' : 'DiskPressure',
      cause: isFull ? `The disk of node ${name} is full` : `Node ${name} has DiskPressure: its disk is nearly full`,
      evidence: [
        disk && `${mebibytes(disk.availableBytes)} of ${mebibytes(disk.capacityBytes)} are available.`,
        pressure?.message,
        pressure === undefined
          ? 'Image pulls, logs and writes to volumes fail.'
          : 'The node evicts pods and accepts no new ones.',
      ],
      fix: 'Free disk space on the node: unused images, logs and emptyDir volumes.',
    }),
  ];
}

function tunnelDown(view: View, node: Persisted<Node>): readonly Finding[] {
  if (!isReady(node)) return [];
  const problem = new WireguardTopology(view.list(resourceTypes.nodes) ?? []).problem(node.metadata.name);
  const evidence = ['Pod traffic that cannot use the tunnel is dropped, and so are logs, exec and metrics.'];
  return problem === undefined ? [] : [finding(node, { reason: 'WireGuardDown', ...problem, evidence })];
}

function isControlPlane({ metadata }: Node): boolean {
  return metadata.labels?.['node-role.kubernetes.io/control-plane'] !== undefined;
}

/** How many nodes of the same role are left, and what the loss of another would cost. */
function redundancy(view: View, lost: Node): string | undefined {
  const peers = view.list(resourceTypes.nodes)?.filter((node) => isControlPlane(node) === isControlPlane(lost));
  if (peers === undefined) return undefined;
  const left = peers.filter(isReady);
  const tally = `${left.length} of ${peers.length} ${isControlPlane(lost) ? 'control planes' : 'worker nodes'} are Ready.`;
  if (left.length !== 1) return tally;
  return `${tally} If ${left[0]?.metadata.name} is lost too, ${isControlPlane(lost) ? 'the API stops' : 'no worker is left to run pods'}.`;
}

/** Node problems that also affect the node's pods. */
export function nodeDown(view: View, node: Persisted<Node>): readonly Finding[] {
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
      evidence: [
        ready?.lastTransitionTime && `Ready is ${ready.status} since ${ready.lastTransitionTime}.`,
        redundancy(view, node),
        isControlPlane(node) ? dnsRedundancy(view) : undefined,
      ],
      fix: isSilent
        ? 'Check that the host is up, its kubelet runs, and it can reach the API server.'
        : "Check the kubelet's log on that host.",
      command: 'flotilla status',
    }),
  ];
}
