import {
  type DaemonSet,
  type Deployment,
  endedReplicas,
  isReady,
  type KubernetesObject,
  type Persisted,
  type Pod,
  type PodTemplateSpec,
  podIsTerminal,
  resourceTypes,
  revisionNumber,
  substitutedUid,
} from '@flotilla/api';
import { endedFinding } from '../ended.ts';
import { type Analysis, attributeTo, type Finding, finding, isProblem } from '../finding.ts';
import { rejectionOf } from '../pods/rejection.ts';
import { replacementBackoff } from '../pods/replacement-backoff.ts';
import { isStarting } from '../pods/starting.ts';
import { substitutesWithoutRoom, withheldSubstitute } from '../pods/substitutes.ts';
import { unexplainedShortage } from '../pods/unexplained.ts';
import { isRecovering } from '../repairs.ts';
import { kubectl, kubectlOn, labelsText } from '../text.ts';
import { type Condition, conditionOf, type View } from '../view.ts';
import { ownedBy } from '../workloads.ts';
import { analysePod } from './pod.ts';

/** A ReplicaSet, ReplicationController or StatefulSet. */
export interface ReplicatedWorkload extends KubernetesObject {
  readonly spec?: { readonly replicas?: number; readonly minReadySeconds?: number; readonly template?: PodTemplateSpec };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

function ownPods(
  view: View,
  owner: Persisted<ReplicatedWorkload>,
  wanted: number,
): { ready: number; owned: readonly Persisted<Pod>[]; findings: readonly Finding[] } {
  const owned = ownedBy(view, resourceTypes.pods, owner);
  const pods = owned.filter((pod) => !podIsTerminal(pod));
  const live = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const rejected = countReplicas(live) < wanted ? [...rejectionOf(view, owner), ...replacementBackoff(view, owner, owned)] : [];
  return {
    owned,
    ready: countReplicas(live.filter(isReady)),
    findings: [
      ...rejected,
      ...attributeTo(
        owner,
        pods.flatMap((pod) => analysePod(view, pod).findings),
      ),
      ...withheldSubstitute(view, owner, live),
      ...substitutesWithoutRoom(view, owner, owned, live),
    ],
  };
}

/** A pod and its substitute are one replica. */
function countReplicas(pods: readonly Persisted<Pod>[]): number {
  return new Set(pods.map((pod) => substitutedUid(pod) ?? pod.metadata.uid)).size;
}

function summaryOf({ kind, metadata }: Persisted, ready: number, wanted: number): string {
  return `${kind} ${metadata.name} has ${ready} of ${wanted} pods ready.`;
}

/** The replicas that should have a pod. */
function runningReplicas(owner: Persisted<ReplicatedWorkload>): number {
  return (owner.spec?.replicas ?? 1) - endedReplicas(owner);
}

export function analyseReplicated(view: View, owner: Persisted<ReplicatedWorkload>): Analysis {
  return analyseOwner(view, owner, runningReplicas(owner));
}

function analyseOwner(view: View, owner: Persisted<ReplicatedWorkload>, wanted: number): Analysis {
  const { ready, owned, findings } = ownPods(view, owner, wanted);
  const shortage = findings.some(isProblem) ? [] : unexplainedShortage(view, owner, owned, wanted);
  return { summary: summaryOf(owner, ready, wanted), findings: [...shortage, ...findings] };
}

export function analyseDaemonSet(view: View, set: Persisted<DaemonSet>): Analysis {
  const wanted = set.status?.desiredNumberScheduled ?? 0;
  const { summary, findings } = analyseOwner(view, set, wanted);
  if (wanted > 0 || set.status?.observedGeneration === undefined) return { summary, findings };
  const selector = labelsText(set.spec?.template.spec?.nodeSelector);
  const noNodes = finding(set, {
    reason: 'NoEligibleNode',
    // Charts ship DaemonSets for Windows nodes or GPUs that a cluster may not have.
    isNormal: true,
    cause: `DaemonSet ${set.metadata.name} runs nowhere: no node matches its ${selector ? `nodeSelector ${selector}` : 'affinity'} and tolerations`,
    fix: 'Label a node, or correct the pod template.',
    command: selector ? kubectl(undefined, 'label', 'node', 'NODE', ...selector.split(',')) : undefined,
  });
  return { summary, findings: [noNodes] };
}

export function analyseDeployment(view: View, deployment: Persisted<Deployment>): Analysis {
  const { metadata, spec, status } = deployment;
  const wanted = spec?.replicas ?? 1;
  // Findings of one kind are merged into the first, which must be that of the latest revision.
  const revisions = ownedBy(view, resourceTypes.replicaSets, deployment).toSorted(
    (a, b) => revisionNumber(b) - revisionNumber(a),
  );
  const sets = revisions.map((set) => ownPods(view, set, runningReplicas(set)));
  const ended = revisions[0] === undefined ? 0 : endedReplicas(revisions[0], wanted);
  const findings = [
    ...attributeTo(
      deployment,
      sets.flatMap((set) => set.findings),
    ),
  ];

  if (spec?.paused === true && (status?.updatedReplicas ?? 0) < wanted) {
    const cause = `Deployment ${metadata.name} is paused, so its pod template is not rolled out`;
    findings.unshift(
      finding(deployment, { reason: 'Paused', cause, fix: 'Resume it.', command: kubectlOn(deployment, 'rollout resume') }),
    );
  }

  const stalled = conditionOf(deployment, 'Progressing', 'False');
  // The condition stays after its cause is repaired, until a pod is ready.
  const isResuming = () => sets[0]?.owned.some((pod) => !isReady(pod) && (isStarting(view, pod) || isRecovering(view, pod)));
  if (!findings.some(isProblem) && wanted > 0 && stalled !== undefined && !isResuming()) {
    const cause = `The rollout of Deployment ${metadata.name} has stalled: ${stalled.message}`;
    const command = kubectlOn(deployment, 'rollout undo');
    findings.push(
      finding(deployment, { reason: stalled.reason ?? 'Stalled', cause, fix: 'Check the new pods, or roll back.', command }),
    );
  }

  if (!findings.some(isProblem) && view.list(resourceTypes.replicaSets, metadata.namespace) !== undefined) {
    const pods = sets.flatMap(({ owned }) => owned);
    findings.push(...unexplainedShortage(view, deployment, pods, wanted - ended));
  }
  if (ended > 0) findings.push(endedFinding(deployment, ended, wanted));

  return {
    summary:
      ended > 0 && ended === wanted
        ? `Deployment ${metadata.name} has ended.`
        : summaryOf(
            deployment,
            sets.reduce((sum, { ready }) => sum + ready, 0),
            wanted,
          ),
    findings,
  };
}
