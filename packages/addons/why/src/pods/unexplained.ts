import { type Persisted, type Pod, podIsTerminal, resourceTypes } from '@flotilla/api';
import { type Finding, finding } from '../finding.ts';
import { eventsShownMax, settlingSeconds } from '../limits.ts';
import { isRecovering } from '../repairs.ts';
import { kubectlOn } from '../text.ts';
import { conditionOf, eventsOf, eventTime, isRecent, quotable, type View } from '../view.ts';
import { workloadScope } from '../workloads.ts';
import { isStarting, ongoingPull } from './starting.ts';

/** @param pod the object, if it is one: its events can have the output of probes and hooks */
function latestEvents(view: View, object: Persisted, pod?: Pod): readonly string[] {
  return eventsOf(view, object)
    .slice(0, eventsShownMax)
    .map((event) => {
      const message = pod === undefined ? event.message : quotable(view, pod, event.message);
      return `Event at ${eventTime(event)}: ${event.reason}${view.hidesOutput || message === undefined ? '' : `: ${message}`}`;
    });
}

/** Reports a pod that has a node but stays unready, for a caller that has found no cause. */
export function unexplainedPod(view: View, pod: Persisted<Pod>): readonly Finding[] {
  const { metadata, spec, status } = pod;
  const isRunning = status?.phase === 'Running';
  // A task is unready as soon as one of its containers has finished.
  if (isRunning && (spec.restartPolicy ?? 'Always') !== 'Always') return [];
  const since = (conditionOf(pod, 'Ready', 'False') ?? conditionOf(pod, 'PodScheduled', 'True'))?.lastTransitionTime;
  const delays = spec.containers.map(({ startupProbe, readinessProbe }) =>
    Math.max(startupProbe?.initialDelaySeconds ?? 0, readinessProbe?.initialDelaySeconds ?? 0),
  );
  if (since === undefined || isRecent(view, since, settlingSeconds + Math.max(0, ...delays))) return [];
  const pull = ongoingPull(view, pod);
  if (pull.length > 0 || isStarting(view, pod) || isRecovering(view, pod)) return pull;
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])]
    .filter(({ ready }) => !ready)
    .map(({ name, state }) => `Container ${name}: ${(state?.waiting ?? state?.terminated)?.reason ?? 'running, but not ready'}`);
  return [
    finding(pod, {
      reason: 'PodNotReady',
      scope: workloadScope(view, pod),
      cause: `Pod ${metadata.name} on node ${spec.nodeName} has not been ready since ${since}`,
      evidence: [...containers, ...latestEvents(view, pod, pod)],
      fix: "The cause is unknown. Read the pod's events, and the kubelet's log on its node.",
      command: kubectlOn(pod, 'describe'),
    }),
  ];
}

/**
 * Reports a workload that lacks pods and makes no progress, for a caller that has found no cause.
 * @param pods all of its pods, including terminating and terminal ones
 */
export function unexplainedShortage(
  view: View,
  workload: Persisted & { readonly spec?: { readonly minReadySeconds?: number } },
  pods: readonly Persisted<Pod>[],
  wanted: number,
): readonly Finding[] {
  const { kind, metadata, spec } = workload;
  const live = pods.filter((pod) => !podIsTerminal(pod) && pod.metadata.deletionTimestamp === undefined);
  if (live.length >= wanted || view.list(resourceTypes.pods, metadata.namespace) === undefined) return [];
  // A StatefulSet waits for an unready pod before it creates the next, and that pod is judged by itself.
  if (kind === 'StatefulSet' && live.some((pod) => conditionOf(pod, 'Ready', 'False'))) return [];

  // No field says since when a pod is missing, but its loss changes the workload's status.
  const changes = [
    metadata.creationTimestamp,
    ...(metadata.managedFields ?? []).map(({ time }) => time),
    ...pods.flatMap((pod) => [
      pod.metadata.creationTimestamp,
      pod.metadata.deletionTimestamp,
      conditionOf(pod, 'Ready', 'True')?.lastTransitionTime,
    ]),
  ];
  const patienceSeconds = settlingSeconds + (spec?.minReadySeconds ?? 0);
  if (metadata.deletionTimestamp !== undefined || changes.some((time) => isRecent(view, time, patienceSeconds))) return [];

  const terminating = pods.find((pod) => pod.metadata.deletionTimestamp !== undefined)?.metadata;
  return [
    finding(workload, {
      reason: 'MissingReplicas',
      cause: `${kind} ${metadata.name} has only ${live.length} of ${wanted} pods, and gets no new ones`,
      evidence: [
        terminating && `Pod ${terminating.name} should have stopped at ${terminating.deletionTimestamp}.`,
        ...latestEvents(view, workload),
      ],
      fix: "The cause is unknown. Read its events, and the controller manager's log.",
      command: kubectlOn(workload, 'describe'),
    }),
  ];
}
