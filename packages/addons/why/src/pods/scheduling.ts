import {
  claimNamesOf,
  compareQuantities,
  composeFileNames,
  composeNames,
  type Draft,
  isReady,
  matchesTerm,
  type Node,
  type Persisted,
  type Pod,
  type PodSpec,
  podAmounts,
  resourceTypes,
} from '@flotilla/api';
import { attributeTo, type Finding, finding, refInSameNamespace } from '../finding.ts';
import { claimProblems } from '../infrastructure/claim.ts';
import { analyseNode } from '../infrastructure/node.ts';
import { canReach, strandedVolumes, volumesOf } from '../infrastructure/volume.ts';
import { controllerGraceSeconds } from '../limits.ts';
import { didYouMean, flag, kubectl, listText, patchCommand } from '../text.ts';
import { conditionOf, namesOf, secondsSince, type View } from '../view.ts';
import { workloadCommand, workloadScope } from '../workloads.ts';
import { noDevices } from './devices.ts';
import { allocationProblems, hasDeviceClass } from './resource-claims.ts';
import { isConditionTaint, obstaclesOn, schedulableFix, taintText } from './taints.ts';

type Cause = Omit<Parameters<typeof finding>[1], 'scope' | 'root'>;

/** Why a pod has no node. */
export function schedulingProblems(view: View, pod: Persisted<Pod>): readonly Finding[] {
  const { name, namespace } = pod.metadata;
  const claims = claimNamesOf(pod).flatMap((claimName) => {
    const claim = view.get(resourceTypes.persistentVolumeClaims, namespace, claimName);
    if (claim !== null) return claim === undefined ? [] : attributeTo(pod, claimProblems(view, claim));
    const hint = didYouMean(claimName, namesOf(view, resourceTypes.persistentVolumeClaims, namespace));
    return finding(pod, {
      reason: 'MissingClaim',
      cause: `PersistentVolumeClaim "${claimName}" does not exist in namespace ${namespace}${hint}`,
      evidence: [`Pod ${name} mounts it and cannot be scheduled without it.`],
      fix: 'Create the claim, or correct claimName in the pod spec.',
      root: refInSameNamespace(pod, 'PersistentVolumeClaim', claimName),
    });
  });
  if (claims.length > 0) return claims;

  const devices = allocationProblems(view, pod);
  if (devices.length > 0) return devices;

  const report = (cause: Cause | undefined) =>
    cause === undefined ? [] : [finding(pod, { ...cause, scope: workloadScope(view, pod) })];
  const message = conditionOf(pod, 'PodScheduled', 'False')?.message;
  if (message === undefined || (pod.spec.schedulingGates ?? []).length > 0) return report(notAttempted(view, pod));
  if (/\bextender \S+ failed: /.test(message)) {
    const cause = `A scheduler extender fails for pod ${name}`;
    const fix = "Repair the extender, or remove it from the scheduler's --config.";
    return report({ reason: 'ExtenderFailed', cause, evidence: [`Scheduler: ${message}`], fix });
  }

  const stranded = strandedVolumes(view, pod);
  if (stranded.length > 0) return stranded;

  const nodes = view.list(resourceTypes.nodes) ?? [];
  const hasLabels = ({ metadata }: Node, selector: PodSpec['nodeSelector'] = {}) =>
    Object.entries(selector).every(([key, value]) => metadata.labels?.[key] === value);
  const selected = nodes.filter((node) => hasLabels(node, pod.spec.nodeSelector));
  const volumes = volumesOf(view, pod).map(({ volume }) => volume);
  const terms = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const isAllowed = (node: Persisted<Node>) =>
    volumes.every((volume) => canReach(node, volume)) && (terms?.some((term) => matchesTerm(term, node)) ?? true);
  const candidates = selected.filter(isAllowed);

  const {
    [composeNames.nodeLabel]: composeLabel,
    [composeFileNames.nodeLabel]: filesLabel,
    ...otherLabels
  } = pod.spec.nodeSelector ?? {};
  if (composeLabel === 'true' && !candidates.some((node) => obstaclesOn(node, pod).every(isConditionTaint))) {
    const unable = nodes.filter(
      (node) => hasLabels(node, otherLabels) && isAllowed(node) && obstaclesOn(node, pod).every(isConditionTaint),
    );
    if (unable.length > 0) return report(noComposeNode(pod, unable, (filesLabel ? composeFileNames : composeNames).nodeLabel));
  }

  const own = nodes.length > 0 && selected.length === 0 ? noSelectedNode(pod, nodes) : tooLarge(view, pod, selected);
  if (own !== undefined) return report({ ...own, evidence: [...(own.evidence ?? []), `Scheduler: ${message}`] });

  // These would take the pod if they were healthy.
  const willing = candidates.filter((node) => obstaclesOn(node, pod).every(isConditionTaint));
  const isUsable = (node: Node) => isReady(node) && node.spec?.unschedulable !== true && obstaclesOn(node, pod).length === 0;
  const nodeProblems = willing.some(isUsable) ? [] : willing.flatMap((node) => analyseNode(view, node).findings);
  if (nodeProblems.length > 0) return attributeTo(pod, nodeProblems);

  const isPinned = volumes.some(({ spec }) => spec?.local !== undefined);
  return report(rejected(pod, { candidates, hasWilling: willing.length > 0, isPinned }, message));
}

function notAttempted(view: View, pod: Persisted<Pod>): Cause | undefined {
  const { schedulingGates = [], schedulerName = 'default-scheduler' } = pod.spec;
  if (schedulingGates.length > 0) {
    return {
      reason: 'SchedulingGated',
      cause: `Pod ${pod.metadata.name} is held by the scheduling gate ${listText(schedulingGates.map(({ name }) => name))}`,
      fix: 'Check the controller that owns the gate, or remove the gate.',
      command: patchCommand(pod, { spec: { schedulingGates: null } }),
    };
  }
  if (secondsSince(view, pod.metadata.creationTimestamp) < controllerGraceSeconds) return undefined;
  return {
    reason: 'NoScheduler',
    cause: `Scheduler "${schedulerName}" has not processed pod ${pod.metadata.name}`,
    evidence: ['The pod has no PodScheduled condition.'],
    ...(schedulerName === 'default-scheduler'
      ? { fix: 'Check that a scheduler is running.', command: 'flotilla status' }
      : { fix: 'Start that scheduler, or remove schedulerName from the pod spec.' }),
  };
}

/** @param nodes those that would take the pod if they had the label. Their kubelets remove one that is set by hand. */
function noComposeNode({ metadata }: Persisted<Pod>, nodes: readonly Persisted<Node>[], label: string): Cause {
  const described = nodes.map(
    (node) => `${node.metadata.name} (${node.status?.nodeInfo?.containerRuntimeVersion ?? 'unknown runtime'})`,
  );
  return {
    reason: 'NoComposeNode',
    cause: `Pod ${metadata.name} comes from a Compose file, but no node that it can use runs such pods`,
    evidence: [`Without the label ${label}: ${listText(described)}`],
    fix: 'Upgrade Flotilla on such a node, and let it use the built-in runtime. Its kubelet then sets the label.',
  };
}

function noSelectedNode({ metadata, spec }: Persisted<Pod>, nodes: readonly Persisted<Node>[]): Cause {
  const wanted = Object.entries(spec.nodeSelector ?? {}).map(([key, value]) => `${key}=${value}`);
  const labels = nodes.flatMap((node) => Object.entries(node.metadata.labels ?? {}).map(([key, value]) => `${key}=${value}`));
  const absent = wanted.find((label) => !labels.includes(label));
  return {
    reason: 'NodeSelectorMismatch',
    cause: `No node matches the nodeSelector ${absent ?? wanted.join(',')} of pod ${metadata.name}${didYouMean(absent ?? '', labels)}`,
    // These labels describe the machine, and its kubelet sets them.
    ...(/^kubernetes\.io\/(hostname|os|arch)=/.test(absent ?? '')
      ? { fix: 'Correct the nodeSelector, or join such a node.' }
      : { fix: 'Label a node, or correct the nodeSelector.', command: kubectl(undefined, 'label', 'node', 'NODE', ...wanted) }),
  };
}

function requestsOf({ spec }: Pod): readonly (readonly [resource: string, amount: string])[] {
  // The cast is safe, because `podAmounts` does not modify the spec.
  return Object.entries(podAmounts(spec as Draft<PodSpec>, 'requests'));
}

/** Detects a resource request of the pod that exceeds the allocatable amount of every node. */
function tooLarge(view: View, pod: Persisted<Pod>, nodes: readonly Persisted<Node>[]): Cause | undefined {
  for (const [resource, request] of requestsOf(pod)) {
    const largest = nodes
      .map(({ status }) => status?.allocatable?.[resource] ?? '0')
      .sort(compareQuantities)
      .at(-1);
    if (largest === undefined || compareQuantities(request, largest) <= 0) continue;
    if (hasDeviceClass(view, resource)) continue;
    if (largest === '0' && resource.includes('/')) return noDevices(pod, resource, nodes);
    return {
      reason: 'RequestTooLarge',
      cause: `Pod ${pod.metadata.name} requests ${request} ${resource}, but the largest node has ${largest} allocatable`,
      fix: `Lower the ${resource} request, or add a node that has enough.`,
      command: workloadCommand(view, pod, 'set resources', flag('--requests', `${resource}=AMOUNT`)),
    };
  }
  return undefined;
}

const fixes: readonly (readonly [message: RegExp, fix: string])[] = [
  [/Insufficient|Too many pods/, 'Lower the requests, remove other pods, or add a node.'],
  [
    /resourceclaim not available/,
    'Let the pod run where the other pods of its ResourceClaim run, or give it a claim of its own.',
  ],
  [/cannot allocate all claims/, 'Let the pod run on a node that has the devices, or free some.'],
  [/free ports/, 'Remove hostPort and use a Service, or run at most one such pod per node.'],
  [/anti-affinity/, 'Add a node, run fewer replicas, or make the anti-affinity preferred instead of required.'],
  [/topology spread/, 'Label the nodes with the topologyKey, or set whenUnsatisfiable to ScheduleAnyway.'],
  [/affinity/, 'Correct the affinity rules, or label a node or pod to match them.'],
];

interface Choice {
  /** The nodes that the pod's selector, node affinity and volumes allow. */
  readonly candidates: readonly Persisted<Node>[];
  /** Whether one of them has no lasting taint against the pod. */
  readonly hasWilling: boolean;
  /** Whether a local volume ties the pod to its node. */
  readonly isPinned: boolean;
}

function rejected(pod: Persisted<Pod>, choice: Choice, message: string): Cause {
  const reasons = message.replace(/^0\/\d+ nodes are available: /, '').replace(/\.?\s*(preemption:|no new claims).*$|\.$/s, '');
  const taints = choice.candidates.flatMap((node) => obstaclesOn(node, pod));
  const taintList = listText(taints.map(taintText));
  const requests = requestsOf(pod).map(([resource, amount]) => `${resource}=${amount}`);
  return {
    reason: 'Unschedulable',
    cause: `No node can run pod ${pod.metadata.name}: ${reasons}`,
    evidence: [
      /taint/.test(reasons) && taints.length > 0 ? `Node taints: ${taintList}` : undefined,
      /Insufficient/.test(reasons) ? `Requests: ${listText(requests)}` : undefined,
    ],
    fix: fixFor(pod, reasons, choice),
  };
}

/** The scheduler counts the reasons of all nodes, including those that the pod could never use. */
function fixFor(pod: Pod, reasons: string, { candidates, hasWilling, isPinned }: Choice): string {
  const isTainted = candidates.length > 0 ? !hasWilling : /taint/.test(reasons) && !/affinity/.test(reasons);
  if (isTainted) return schedulableFix(candidates, pod) ?? 'Add a toleration to the pod, or remove the taint.';
  const [home] = candidates;
  if (isPinned && home !== undefined && /Insufficient|Too many pods/.test(reasons))
    return `Lower the requests, or move other pods off node ${home.metadata.name}. The pod's volume is there, so another node does not help.`;
  return fixes.find(([pattern]) => pattern.test(reasons))?.[1] ?? 'Change the pod spec or the nodes so that one node fits.';
}
