import { type FlowSchema, mandatoryFlowSchemas, mandatoryPriorityLevels, type PriorityLevelConfiguration } from '@flotilla/api';

type Subject = NonNullable<NonNullable<FlowSchema['spec']['rules']>[number]['subjects']>[number];
type Rule = NonNullable<FlowSchema['spec']['rules']>[number];

const user = (name: string): Subject => ({ kind: 'User', user: { name } });
const group = (name: string): Subject => ({ kind: 'Group', group: { name } });
const account = (name: string): Subject => ({ kind: 'ServiceAccount', serviceAccount: { name, namespace: 'kube-system' } });

const controllerManager = user('system:kube-controller-manager');
const allUsers = [group('system:unauthenticated'), group('system:authenticated')];

function resources(verbs: string, apiGroup: string, names: string, clusterScope = false) {
  return {
    verbs: verbs.split(' '),
    apiGroups: [apiGroup],
    resources: names.split(' '),
    ...(clusterScope ? { clusterScope } : {}),
    namespaces: ['*'],
  };
}

const everything: Pick<Rule, 'resourceRules' | 'nonResourceRules'> = {
  resourceRules: [resources('*', '*', '*', true)],
  nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
};

const metadata = (name: string) => ({ name, annotations: { [autoupdateSpec]: 'true' } });

/** If this annotation is `true`, the API server resets the spec to its default. */
export const autoupdateSpec = 'apf.kubernetes.io/autoupdate-spec';

function schema(
  name: string,
  level: string,
  matchingPrecedence: number,
  distinguisher: 'ByUser' | 'ByNamespace' | undefined,
  ...rules: readonly Rule[]
): FlowSchema {
  return {
    apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
    kind: 'FlowSchema',
    metadata: metadata(name),
    spec: {
      priorityLevelConfiguration: { name: level },
      matchingPrecedence,
      ...(distinguisher === undefined ? {} : { distinguisherMethod: { type: distinguisher } }),
      rules,
    },
  };
}

function level(
  name: string,
  nominalConcurrencyShares: number,
  lendablePercent: number,
  queues: number,
  handSize: number,
): PriorityLevelConfiguration {
  return {
    apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
    kind: 'PriorityLevelConfiguration',
    metadata: metadata(name),
    spec: {
      type: 'Limited',
      limited: {
        nominalConcurrencyShares,
        lendablePercent,
        limitResponse: { type: 'Queue', queuing: { queues, handSize, queueLengthLimit: 50 } },
      },
    },
  };
}

const named = (name: string) => ({ apiVersion: 'flowcontrol.apiserver.k8s.io/v1', metadata: metadata(name) });

/** The objects `exempt` and `catch-all`, which every cluster has. */
export const mandatorySchemas: readonly FlowSchema[] = [...mandatoryFlowSchemas].map(([name, spec]) => ({
  ...named(name),
  kind: 'FlowSchema',
  spec,
}));
export const mandatoryLevels: readonly PriorityLevelConfiguration[] = [...mandatoryPriorityLevels].map(([name, spec]) => ({
  ...named(name),
  kind: 'PriorityLevelConfiguration',
  spec,
}));

/** Kubernetes' suggested priority levels, which isolate nodes, components and workloads. */
export const suggestedPriorityLevels: readonly PriorityLevelConfiguration[] = [
  level('system', 30, 33, 64, 6),
  level('node-high', 40, 25, 64, 6),
  level('leader-election', 10, 0, 16, 4),
  level('workload-high', 40, 50, 128, 6),
  level('workload-low', 100, 90, 128, 6),
  level('global-default', 20, 50, 128, 6),
];

export const suggestedFlowSchemas: readonly FlowSchema[] = [
  schema('probes', 'exempt', 2, undefined, {
    subjects: allUsers,
    nonResourceRules: [{ verbs: ['get'], nonResourceURLs: ['/healthz', '/readyz', '/livez'] }],
  }),
  schema('system-leader-election', 'leader-election', 100, 'ByUser', {
    subjects: [controllerManager, user('system:kube-scheduler'), account('*')],
    resourceRules: [resources('get create update', 'coordination.k8s.io', 'leases')],
  }),
  schema('system-node-high', 'node-high', 400, 'ByUser', {
    subjects: [group('system:nodes')],
    resourceRules: [resources('*', '', 'nodes nodes/status', true), resources('*', 'coordination.k8s.io', 'leases')],
  }),
  schema('system-nodes', 'system', 500, 'ByUser', { subjects: [group('system:nodes')], ...everything }),
  schema('kube-controller-manager', 'workload-high', 800, 'ByNamespace', { subjects: [controllerManager], ...everything }),
  schema('kube-scheduler', 'workload-high', 800, 'ByNamespace', { subjects: [user('system:kube-scheduler')], ...everything }),
  schema('kube-system-service-accounts', 'workload-high', 900, 'ByNamespace', { subjects: [account('*')], ...everything }),
  schema('service-accounts', 'workload-low', 9000, 'ByUser', { subjects: [group('system:serviceaccounts')], ...everything }),
  schema('global-default', 'global-default', 9900, 'ByUser', { subjects: allUsers, ...everything }),
];
