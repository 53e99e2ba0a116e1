import {
  isControlPlane,
  isReady,
  type Node,
  operationAnnotations,
  type Persisted,
  resourceTypes,
  WireguardTopology,
} from '@flotilla/api';
import { type Analysis, type Finding, finding } from '../finding.ts';
import { notEnforcedSeconds } from '../limits.ts';
import { listText } from '../text.ts';
import { conditionOf, eventsOf, eventTime, secondsSince, type View } from '../view.ts';
import { oversizedClaimsOn } from './claim-size.ts';
import { mayBeOnMachines, startHostAdvice } from './cluster-kind.ts';
import { diskFull } from './disk.ts';
import { dnsRedundancy } from './dns.ts';
import { isSilent as hasMissedHeartbeats } from './kubelet-probe.ts';
import { probeProblems } from './probes.ts';
import { cordonAdvice, retirementAdvice } from './retirement.ts';
import { failingUnstages, volumesOn } from './volume.ts';

const pressures: Readonly<Record<string, string>> = {
  MemoryPressure: 'Move pods to other nodes, or set memory limits on the largest.',
  PIDPressure: 'Find the pod that starts too many processes.',
  NetworkUnavailable: "Check the node's pod network.",
};

export function analyseNode(view: View, node: Persisted<Node>): Analysis {
  const { name } = node.metadata;
  const findings = pressureProblems(node);
  if (node.spec?.unschedulable === true) {
    const cause = `Node ${name} is cordoned and accepts no new pods`;
    findings.push(finding(node, { reason: 'NodeCordoned', cause, ...cordonAdvice(node) }));
  }
  return {
    summary: `Node ${name} is ${conditionOf(node, 'Ready', 'True') ? 'Ready' : 'NotReady'}.`,
    findings: [
      ...nodeDown(view, node),
      ...probeProblems(view, node),
      ...oversizedClaimsOn(view, node),
      ...diskFull(view, node),
      ...tunnelDown(view, node),
      ...networkOverlap(view, node),
      ...oversizedStaticPod(view, node),
      ...failingUnstages(view, node),
      ...findings,
    ],
  };
}

/** The faults that can lose a node's traffic. Unlike `analyseNode`, it sends no request to a healthy node. */
export function trafficFaults(view: View, node: Persisted<Node>): readonly Finding[] {
  return [...nodeDown(view, node), ...probeProblems(view, node), ...tunnelDown(view, node), ...pressureProblems(node)];
}

function pressureProblems(node: Persisted<Node>): Finding[] {
  return Object.entries(pressures).flatMap(([reason, fix]) => {
    const condition = conditionOf(node, reason, 'True');
    return condition === undefined
      ? []
      : finding(node, { reason, cause: `Node ${node.metadata.name} has ${reason}`, evidence: [condition.message], fix });
  });
}

function tunnelDown(view: View, node: Persisted<Node>): readonly Finding[] {
  if (!isReady(node) || hasMissedHeartbeats(view, node)) return [];
  const problem = new WireguardTopology(view.list(resourceTypes.nodes) ?? []).problem(node.metadata.name);
  const evidence = ['Pod traffic that cannot use the tunnel is dropped, and so are logs, exec and metrics.'];
  return problem === undefined ? [] : [finding(node, { reason: 'WireGuardDown', ...problem, evidence })];
}

/** The event of a problem that still lasts. Its daemon repeats it, also after a restart, and ends it with `<reason>Resolved`. */
function lastingEvent(view: View, node: Persisted<Node>, reason: string) {
  const events = eventsOf(view, node);
  const last = events.find((event) => event.reason === reason);
  if (last === undefined || secondsSince(view, eventTime(last)) > notEnforcedSeconds) return undefined;
  const isResolved = events.some(
    (event) => event.reason === `${reason}Resolved` && Date.parse(eventTime(event)) >= Date.parse(eventTime(last)),
  );
  return isResolved ? undefined : last;
}

function oversizedStaticPod(view: View, node: Persisted<Node>): readonly Finding[] {
  const event = lastingEvent(view, node, 'StaticPodTooLarge');
  if (event === undefined) return [];
  return [
    finding(node, {
      reason: 'StaticPodTooLarge',
      cause: `The kubelet of node ${node.metadata.name} ignores a file among its static pods`,
      evidence: [event.message],
      fix: 'Move the file out of that directory. If it is a pod, put its large values in files, and mount them with hostPath.',
    }),
  ];
}

function networkOverlap(view: View, node: Persisted<Node>): readonly Finding[] {
  const overlap = lastingEvent(view, node, 'NetworkOverlap');
  if (overlap === undefined) return [];
  return [
    finding(node, {
      reason: 'NetworkOverlap',
      cause: `On node ${node.metadata.name}, ${overlap.message}`,
      evidence: ['An address that both use leads to only one of them, and pods may not reach that network.'],
      fix: "Give that network other addresses, or remove it. The cluster's CIDRs cannot change.",
    }),
  ];
}

/** How many nodes of the same role are left, and what the loss of another would cost. */
function redundancy(view: View, lost: Node): string | undefined {
  const peers = view.list(resourceTypes.nodes)?.filter((node) => isControlPlane(node) === isControlPlane(lost));
  if (peers === undefined) return undefined;
  const left = peers.filter((node) => isReady(node) && !hasMissedHeartbeats(view, node));
  const tally = `${left.length} of ${peers.length} ${isControlPlane(lost) ? 'control planes' : 'worker nodes'} are Ready.`;
  if (left.length !== 1) return tally;
  return `${tally} If ${left[0]?.metadata.name} is lost too, ${isControlPlane(lost) ? 'the API stops' : 'no worker is left to run pods'}.`;
}

/** Node problems that also affect the node's pods. */
export function nodeDown(view: View, node: Persisted<Node>): readonly Finding[] {
  const { name } = node.metadata;
  const ready = node.status?.conditions?.find(({ type }) => type === 'Ready');
  if (ready?.status === 'True' && !hasMissedHeartbeats(view, node)) return [];

  const isSilent = ready?.status !== 'False';
  const claims = volumesOn(view, node).flatMap(({ spec }) =>
    spec?.claimRef ? `${spec.claimRef.namespace}/${spec.claimRef.name}` : [],
  );
  const restore = claims.length === 0 ? '' : ', which restores its volumes from their last backups';
  const next = mayBeOnMachines(view)
    ? `If it is gone for good, run "flotilla replace ${name}"${restore}.`
    : startHostAdvice(view);

  return [
    finding(node, {
      reason: isSilent ? 'NodeUnreachable' : 'NodeNotReady',
      cause: isSilent
        ? `Node ${name} is unreachable: its kubelet sends no heartbeats`
        : `Node ${name} is not ready: ${ready.message}`,
      evidence: [
        ready?.status === 'True'
          ? 'It is still Ready, until the grace period of the node controller is over.'
          : ready?.lastTransitionTime && `Ready is ${ready.status} since ${ready.lastTransitionTime}.`,
        redundancy(view, node),
        isControlPlane(node) ? dnsRedundancy(view) : undefined,
        claims.length === 0 ? undefined : `It has the volumes of ${listText(claims)}, whose pods can run nowhere else.`,
      ],
      fix: isSilent
        ? `Check that the host is up, its kubelet runs, and it can reach the API server. ${next}`
        : "Check the kubelet's log on that host.",
      command: 'flotilla status',
      ...(node.metadata.annotations?.[operationAnnotations.retired] !== undefined && retirementAdvice(node, view)),
    }),
  ];
}
