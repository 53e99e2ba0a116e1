import {
  isConsolePod,
  type KubernetesObject,
  type Persisted,
  type ResourceNames,
  type ResourceType,
  resourceTypes as types,
} from '@flotilla/api';
import { dependentTypes, withSharedFaults } from './dependencies.ts';
import { type Analysis, type Finding, group, isProblem } from './finding.ts';
import { backupProblems } from './infrastructure/backup.ts';
import { analyseClaim } from './infrastructure/claim.ts';
import { dnsProblems } from './infrastructure/dns.ts';
import { gatewayProblems } from './infrastructure/gateways.ts';
import { analyseNode } from './infrastructure/node.ts';
import { storeProblems } from './infrastructure/store.ts';
import { storeCapacityProblems } from './infrastructure/store-capacity.ts';
import { analyseWebhooks } from './infrastructure/webhook.ts';
import { stalledWrites } from './infrastructure/writes.ts';
import { analyseAutoscaler } from './kinds/autoscaler.ts';
import { analyseNamespace, stuckFinalizers } from './kinds/deletion.ts';
import { analyseDisruptionBudget } from './kinds/disruption-budget.ts';
import { analyseGatewayObject } from './kinds/gateway.ts';
import { backendTlsPolicies, gateways, listenerSets } from './kinds/gateway-types.ts';
import { analyseIngress } from './kinds/ingress.ts';
import { analyseCronJob, analyseJob } from './kinds/job.ts';
import { analyseNetworkPolicy } from './kinds/network-policy.ts';
import { analysePod } from './kinds/pod.ts';
import { analyseQuota } from './kinds/quota.ts';
import { analyseResourceClaim } from './kinds/resource-claim.ts';
import { analyseRoute, routeTypes } from './kinds/route.ts';
import { analyseService } from './kinds/service.ts';
import { analyseDaemonSet, analyseDeployment, analyseReplicated } from './kinds/workload.ts';
import { siteErrorProblems, siteErrorsOf } from './sites/site-errors.ts';
import type { View } from './view.ts';
import { controllerOf } from './workloads.ts';

interface Analyser {
  readonly type: ResourceType;
  readonly analyse: (view: View, object: Persisted) => Analysis;
}

function analyser<T extends KubernetesObject>(
  type: ResourceType<T>,
  analyse: (view: View, object: Persisted<NoInfer<T>>) => Analysis,
): Analyser {
  return { type, analyse } as unknown as Analyser; // The cast is safe, because `analyse` is called only with objects of `type`.
}

function finalizersOnly(_view: View, { kind, metadata }: Persisted): Analysis {
  const state = metadata.deletionTimestamp === undefined ? 'exists' : 'is being deleted';
  return { summary: `${kind} ${metadata.name} ${state}; only finalizers are checked for this kind.`, findings: [] };
}

/** The analyser for each kind, in the order of the report: kinds whose problems have the widest impact come first. */
export const analysers: readonly Analyser[] = [
  analyser(types.nodes, analyseNode),
  analyser(types.validatingWebhookConfigurations, analyseWebhooks),
  analyser(types.mutatingWebhookConfigurations, analyseWebhooks),
  analyser(types.deployments, analyseDeployment),
  analyser(types.statefulSets, analyseReplicated),
  analyser(types.daemonSets, analyseDaemonSet),
  analyser(types.replicaSets, analyseReplicated),
  analyser(types.replicationControllers, analyseReplicated),
  analyser(types.cronJobs, analyseCronJob),
  analyser(types.jobs, analyseJob),
  analyser(types.pods, analysePod),
  analyser(types.services, analyseService),
  analyser(types.ingresses, analyseIngress),
  ...[gateways, listenerSets, backendTlsPolicies].map((type) => analyser(type, analyseGatewayObject)),
  ...routeTypes.map((type) => analyser(type, analyseRoute)),
  analyser(types.horizontalPodAutoscalers, analyseAutoscaler),
  analyser(types.podDisruptionBudgets, analyseDisruptionBudget),
  analyser(types.networkPolicies, analyseNetworkPolicy),
  analyser(types.resourceQuotas, analyseQuota),
  analyser(types.persistentVolumeClaims, analyseClaim),
  analyser(types.resourceClaims, analyseResourceClaim),
  analyser(types.namespaces, analyseNamespace),
];

export function analyseObject(view: View, { group: apiGroup, plural }: ResourceNames, object: Persisted): Analysis {
  const analyse = analysers.find(({ type }) => type.group === apiGroup && type.plural === plural)?.analyse ?? finalizersOnly;
  const { summary, findings } = analyse(view, object);
  return { summary, findings: group([...stuckFinalizers(view, object), ...findings]) };
}

/**
 * Kinds whose dependents are diagnosed through their owner, which knows whether a failure still matters. For
 * example, a failed pod of a completed Job does not.
 */
const judgingOwners: readonly string[] = [
  'Deployment',
  'ReplicaSet',
  'ReplicationController',
  'StatefulSet',
  'DaemonSet',
  'CronJob',
  'Job',
];

/**
 * All problems, grouped by root cause.
 * @param namespace omit for all namespaces
 */
export function analyseCluster(view: View, namespace?: string): readonly Finding[] {
  const isWhole = namespace === undefined;
  const ofStore = isWhole ? [...storeCapacityProblems(view), ...storeProblems(view), ...stalledWrites(view)] : [];
  const ofAddons = isWhole ? [...dnsProblems(view), ...gatewayProblems(view), ...backupProblems(view)] : [];
  // A console's problems are reported to the user who waits for it.
  const isJudgedElsewhere = (object: Persisted) =>
    judgingOwners.includes(controllerOf(object)?.kind ?? '') || isConsolePod(object);
  const ofObjects = analysers
    .filter(({ type }) => isWhole || type.namespaced)
    .flatMap(({ type }) =>
      (view.list(type, namespace) ?? []).flatMap((object) =>
        isJudgedElsewhere(object) ? stuckFinalizers(view, object) : analyseObject(view, type, object).findings,
      ),
    )
    .filter(isProblem);

  const dependents = dependentTypes.flatMap((type) => view.list(type, namespace) ?? []).filter((one) => !isJudgedElsewhere(one));
  const own = [...ofAddons, ...siteErrorProblems(view, namespace), ...ofObjects];
  return group([...ofStore, ...withSharedFaults(view, dependents, own).filter(isProblem)]);
}

/** Adds what harms an object from outside to its own findings: faults of nodes and add-ons, and the errors that visitors get. */
export function withSurroundings(
  view: View,
  type: ResourceNames,
  object: Persisted,
  own: readonly Finding[],
): readonly Finding[] {
  const isType = (other: ResourceNames) => other.group === type.group && other.plural === type.plural;
  if (isType(types.namespaces)) return group([...own, ...analyseCluster(view, object.metadata.name)]);
  return dependentTypes.some(isType) ? withSharedFaults(view, [object], [...own, ...siteErrorsOf(view, object)]) : own;
}

/** The problems of the store, DNS and the nodes. It reads no pods, so it is quick on a large cluster. */
export function analyseInfrastructure(view: View): readonly Finding[] {
  const nodes = (view.list(types.nodes) ?? []).flatMap((node) => analyseNode(view, node).findings);
  return group([
    ...storeCapacityProblems(view),
    ...storeProblems(view),
    ...stalledWrites(view),
    ...dnsProblems(view),
    ...gatewayProblems(view),
    ...nodes,
    ...backupProblems(view),
  ]);
}
