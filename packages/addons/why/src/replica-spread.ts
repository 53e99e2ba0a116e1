import {
  addQuantities,
  claimNamesOf,
  compareQuantities,
  type Deployment,
  type Draft,
  hardEffects,
  isReady,
  isUnwrittenFileClaim,
  matchesLabelSelector,
  matchesRequiredNodes,
  type Node,
  type Persisted,
  type Pod,
  type PodSpec,
  podAmounts,
  podIsTerminal,
  resourceTypes,
  untoleratedTaint,
} from '@flotilla/api';
import type { Warning } from './finding.ts';
import { routeTypes } from './kinds/route.ts';
import { settledPlacementSeconds } from './limits.ts';
import { kubectlOn } from './text.ts';
import { secondsSince, type View } from './view.ts';
import { ownedBy } from './workloads.ts';

/**
 * Warns of each tier of a site whose replicas share one node although another would fit, as after that node's absence.
 * A tier is a Deployment behind a Service, in a namespace with an Ingress or a route.
 */
export function spreadWarnings(view: View): readonly Warning[] {
  const entries = [...(view.list(resourceTypes.ingresses) ?? []), ...routeTypes.flatMap((type) => view.list(type) ?? [])];
  return [...new Set(entries.map(({ metadata }) => metadata.namespace))]
    .flatMap((namespace) => view.list(resourceTypes.deployments, namespace) ?? [])
    .flatMap((deployment) => spreadWarning(view, deployment) ?? []);
}

function spreadWarning(view: View, deployment: Persisted<Deployment>): Warning | undefined {
  const { metadata, spec } = deployment;
  if ((spec.replicas ?? 1) < 2 || spec.template.spec?.nodeName) return undefined;
  const pods = ownedBy(view, resourceTypes.replicaSets, deployment)
    .flatMap((set) => ownedBy(view, resourceTypes.pods, set))
    .filter((pod) => !podIsTerminal(pod) && pod.metadata.deletionTimestamp === undefined);
  const [first] = pods;
  if (first === undefined || pods.length < 2 || isTiedToNode(view, first) || !isBehindService(view, first)) return undefined;
  const home = first.spec.nodeName;
  if (!pods.every((pod) => pod.spec.nodeName === home && isSettled(view, pod))) return undefined;
  const other = view
    .list(resourceTypes.nodes)
    ?.find((node) => node.metadata.name !== home && isSettled(view, node) && fits(view, first, node));
  if (other === undefined) return undefined;
  return {
    reason: 'ReplicasOnOneNode',
    subject: `${metadata.namespace}/${metadata.name}`,
    cause: `All ${pods.length} replicas of Deployment ${metadata.namespace}/${metadata.name} are on node ${home}, although node ${other.metadata.name} has room`,
    fix: `Spread them, so that the site survives the loss of ${home}: ${kubectlOn(deployment, 'rollout restart') ?? 'restart the Deployment'}`,
  };
}

function isSettled(view: View, object: Pod | Node): boolean {
  const readySince = object.status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
  return isReady(object) && secondsSince(view, readySince) >= settledPlacementSeconds;
}

function isBehindService(view: View, { metadata }: Pod): boolean {
  return (view.list(resourceTypes.services, metadata.namespace) ?? []).some(
    ({ spec: { selector = {} } }) =>
      Object.keys(selector).length > 0 && matchesLabelSelector({ matchLabels: selector }, metadata.labels),
  );
}

/** Whether its data, its devices or its author's wishes may be why the pod is where it is. */
function isTiedToNode(view: View, pod: Persisted<Pod>): boolean {
  const { affinity, resourceClaims = [], volumes = [] } = pod.spec;
  const claims = claimNamesOf(pod).map((name) => view.get(resourceTypes.persistentVolumeClaims, pod.metadata.namespace, name));
  const hasData =
    claims.some((claim) => !claim || !isUnwrittenFileClaim(claim)) || volumes.some(({ hostPath }) => hostPath !== undefined);
  const hasAffinity =
    affinity?.podAffinity !== undefined ||
    affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined ||
    affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution !== undefined;
  return hasData || hasAffinity || resourceClaims.length > 0;
}

function fits(view: View, pod: Pod, node: Node): boolean {
  if (node.spec?.unschedulable === true || !matchesRequiredNodes(pod, node)) return false;
  const effects = [...hardEffects, 'PreferNoSchedule'];
  if (untoleratedTaint(node.spec?.taints ?? [], pod.spec.tolerations, effects) !== undefined) return false;
  const residents = view
    .list(resourceTypes.pods)
    ?.filter((other) => other.spec.nodeName === node.metadata.name && !podIsTerminal(other));
  if (residents === undefined) return false;
  const requests = [pod, ...residents].map(requestsOf);
  return Object.keys(requestsOf(pod)).every((resource) => {
    const total = addQuantities(requests.map((amounts) => amounts[resource] ?? '0'));
    return compareQuantities(total, node.status?.allocatable?.[resource] ?? '0') <= 0;
  });
}

function requestsOf({ spec }: Pod): Readonly<Record<string, string>> {
  // The cast is safe, because `podAmounts` does not modify the spec.
  return { ...podAmounts(spec as Draft<PodSpec>, 'requests'), pods: '1' };
}
