import { isConsolePod, isReady, type Persisted, type Pod, resourceTypes } from '@flotilla/api';
import { type Analysis, attributeTo, type Finding, finding, isProblem } from '../finding.ts';
import { nodeDown } from '../infrastructure/node.ts';
import { heldInRehearsal } from '../infrastructure/restored.ts';
import { failingUnmount, missingVolumeData } from '../infrastructure/volume.ts';
import { containerProblems } from '../pods/containers.ts';
import { hungVolumes } from '../pods/hung-volumes.ts';
import { excuseQueue, jobOf } from '../pods/job-queue.ts';
import { withMemoryUnits } from '../pods/memory-unit.ts';
import { missingNode } from '../pods/missing-node.ts';
import { withAdviceToReplace } from '../pods/outdated-template.ts';
import { missingReferences, reportedAsMissing } from '../pods/references.ts';
import { preparationProblems } from '../pods/resource-claims.ts';
import { schedulingProblems } from '../pods/scheduling.ts';
import { isolationFix, nodeShortageFix } from '../pods/start-advice.ts';
import { originalOf, pendingSubstitute } from '../pods/substitutes.ts';
import { unexplainedPod } from '../pods/unexplained.ts';
import { kubectlOn, listText } from '../text.ts';
import { conditionOf, eventTime, isRecent, lastWarning, type View } from '../view.ts';
import { workloadScope } from '../workloads.ts';

const crashReasons: readonly string[] = ['ContainerFails', 'ExitsImmediately', 'OOMKilled', 'ProbeKills', 'StartError'];

export function analysePod(view: View, pod: Persisted<Pod>): Analysis {
  const { metadata, spec } = pod;
  const findings = withAdviceToReplace(view, pod, withMemoryUnits(view, pod, problemsOf(view, pod)));
  const place = spec.nodeName ? `on ${spec.nodeName}` : 'and has no node';
  return { summary: `Pod ${metadata.name} is ${stateOf(pod, findings)} ${place}.`, findings };
}

function stateOf(pod: Persisted<Pod>, findings: readonly Finding[]): string {
  const phase = pod.status?.phase ?? 'Pending';
  if (pod.metadata.deletionTimestamp !== undefined) return 'Terminating';
  if (phase !== 'Running') return phase;
  if (findings.some(({ reason }) => crashReasons.includes(reason))) return 'crashing';
  return isReady(pod) ? 'Running and ready' : 'Running but not ready';
}

function problemsOf(view: View, pod: Persisted<Pod>): readonly Finding[] {
  const { metadata, spec, status } = pod;
  const node = spec.nodeName ? view.get(resourceTypes.nodes, undefined, spec.nodeName) : undefined;
  const down = node ? attributeTo(pod, nodeDown(view, node)) : [];
  const unmount = failingUnmount(view, pod);
  if (unmount.length > 0 && node !== null) return down.length > 0 ? down : unmount;

  if (status?.phase === 'Succeeded') return [];
  if (status?.phase === 'Failed') return status.reason === undefined ? containerProblems(view, pod) : [failed(view, pod)];
  if (!spec.nodeName) return metadata.deletionTimestamp === undefined ? unscheduled(view, pod) : [];
  if (node === null) return missingNode(view, pod);
  if (down.length > 0) return down;

  const hung = metadata.deletionTimestamp === undefined ? hungVolumes(view, pod) : [];
  if (hung.length > 0) return hung;

  const claims = preparationProblems(view, pod);
  if (claims.length > 0 || metadata.deletionTimestamp !== undefined) return claims;

  const isWaiting = status?.phase !== 'Running' || status.containerStatuses?.some(({ state }) => state?.waiting !== undefined);
  const missing = isWaiting ? missingReferences(view, pod) : [];
  if (missing.length > 0) return missing;

  const isRunningConsole = isConsolePod(pod) && status?.phase === 'Running'; // never ready, by design
  if (isReady(pod) || isRunningConsole) return containerProblems(view, pod);
  // After a reboot, the containers still show their exit at the shutdown, which is not what keeps them from starting.
  const setUp = notSetUp(view, pod);
  if (setUp.some(isProblem)) return setUp;

  const containers = [...setUp, ...containerProblems(view, pod)];
  const known = containers.length === 0 && status?.phase === 'Running' ? unmetGates(view, pod) : containers;
  return known.some(isProblem) ? known : [...known, ...unexplainedPod(view, pod)];
}

function unscheduled(view: View, pod: Persisted<Pod>): readonly Finding[] {
  const held = heldInRehearsal(pod);
  if (held.length > 0) return held;

  const obstacles = schedulingProblems(view, pod);
  const original = originalOf(view, pod);
  if (original !== undefined) return pendingSubstitute(view, pod, original, obstacles);

  const job = jobOf(view, pod);
  return job === undefined ? obstacles : excuseQueue(view, job, obstacles);
}

function failed(view: View, pod: Persisted<Pod>): Finding {
  const { reason = 'Failed', message } = pod.status ?? {};
  return finding(pod, {
    reason,
    cause: `Pod ${pod.metadata.name} failed (${reason})${message === undefined ? '' : `: ${message}`}`,
    fix: `${reason === 'Evicted' ? evictionFix(message) : 'Remove the cause'}. Then delete the pod, and create it again from its manifest.`,
    command: kubectlOn(pod, 'delete'),
    scope: workloadScope(view, pod),
  });
}

function evictionFix(message = ''): string {
  if (/exceed(s|ed) .*limit/.test(message)) return 'Raise that limit, or make the application write less';
  if (/resource: memory|MemoryPressure/.test(message)) return 'Raise its memory request, or free memory on the node';
  return 'Relieve the node if it still has that pressure';
}

function notSetUp(view: View, pod: Persisted<Pod>): readonly Finding[] {
  if (conditionOf(pod, 'PodReadyToStartContainers', 'True') !== undefined) return [];
  const warning = lastWarning(
    view,
    pod,
    /^(FailedMount|FailedMapVolume|FailedAttachVolume|FailedCreatePodSandBox|NetworkNotReady)$/,
  );
  if (warning === undefined) return [];

  const hasStartedSince = pod.status?.containerStatuses?.some(({ state, lastState }) => {
    const run = state?.running ?? state?.terminated ?? lastState?.terminated;
    return Date.parse(run?.startedAt ?? '') > Date.parse(eventTime(warning));
  });
  if (hasStartedSince) return [];

  const { reason = '', message = '' } = warning;
  const missing = reportedAsMissing(view, pod, message);
  if (missing !== undefined) return [finding(pod, missing)];

  const lost = missingVolumeData(view, pod, message);
  if (lost.length > 0) return lost;
  const fix = setUpFix(pod, reason, message);
  return [
    finding(pod, { reason, cause: `Pod ${pod.metadata.name} cannot start: ${message}`, fix, scope: workloadScope(view, pod) }),
  ];
}

function setUpFix(pod: Pod, reason: string, message: string): string {
  const ofNode = nodeShortageFix(pod, message) ?? isolationFix(pod, message);
  if (ofNode !== undefined) return ofNode;
  if (message.includes('still being restored')) return 'Wait for the restore. "flotilla status" says what the volume waits for.';
  if (message.includes('cannot provide the mounted files'))
    return 'Release the Compose project again, which sends what the cluster lacks. If the disk of the node is full, free space there.';
  return /Mount|Volume/.test(reason)
    ? 'Correct the volume, or create what it refers to.'
    : "Check the node's container runtime and network.";
}

function unmetGates(view: View, pod: Persisted<Pod>): readonly Finding[] {
  const unmet = (pod.spec.readinessGates ?? [])
    .map(({ conditionType }) => conditionType)
    .filter((type) => !conditionOf(pod, type, 'True'));
  if (unmet.length === 0) return [];
  const cause = `Pod ${pod.metadata.name} waits for the readiness gate ${listText(unmet)}`;
  const fix = 'Check the controller that sets this condition, or remove the gate.';
  const isNormal = isRecent(view, pod.metadata.creationTimestamp);
  return [finding(pod, { reason: 'ReadinessGate', cause, fix, isNormal, scope: workloadScope(view, pod) })];
}
