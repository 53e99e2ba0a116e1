/** How patches and server-side apply treat one list (or, for `retainKeys`, one struct) of a model. */
export interface ListRule {
  /** The strategy for strategic merge patch. Lists without one are replaced. */
  readonly patchStrategy?: 'merge' | 'replace' | 'retainKeys' | 'merge,retainKeys';
  /** The field that identifies the items of a merged list. Absent for a list of scalars. */
  readonly patchMergeKey?: string;
  /** For server-side apply: whether the list is owned as a whole or per item. */
  readonly listType?: 'atomic' | 'set' | 'map';
  readonly listMapKeys?: readonly string[];
}

const byKey = (key: string, ...listMapKeys: readonly string[]): ListRule => ({
  patchStrategy: 'merge',
  patchMergeKey: key,
  listType: 'map',
  listMapKeys: listMapKeys.length > 0 ? listMapKeys : [key],
});
/** The rule for a list that strategic merge patch merges by `key`, but that is not `listType=map` for server-side apply. */
const patchedByKey = (key: string): ListRule => ({ patchStrategy: 'merge', patchMergeKey: key });
const appliedByKey = (...keys: readonly string[]): ListRule => ({ listType: 'map', listMapKeys: keys });
const scalarSet: ListRule = { patchStrategy: 'merge', listType: 'set' };
const retained = (key: string): ListRule => ({
  patchStrategy: 'merge,retainKeys',
  patchMergeKey: key,
  listType: 'map',
  listMapKeys: [key],
});
const atomic: ListRule = { listType: 'atomic' };
/** The rule for a list that server-side apply merges as a set, but that strategic merge patch replaces as a whole. */
const appliedSet: ListRule = { listType: 'set' };

const containerLists = {
  ports: byKey('containerPort', 'containerPort', 'protocol'),
  env: byKey('name'),
  volumeMounts: byKey('mountPath'),
  volumeDevices: byKey('devicePath'),
};

/**
 * The patchStrategy, patchMergeKey, listType and listMapKey tags of Kubernetes' API types, by model
 * and field. The published models lack them.
 */
export const listRules: Readonly<Record<string, Readonly<Record<string, ListRule>>>> = {
  ObjectMeta: { ownerReferences: byKey('uid'), finalizers: scalarSet, managedFields: atomic },
  LabelSelector: { matchExpressions: atomic },
  PodSpec: {
    containers: byKey('name'),
    initContainers: byKey('name'),
    ephemeralContainers: byKey('name'),
    volumes: retained('name'),
    imagePullSecrets: byKey('name'),
    hostAliases: byKey('ip'),
    topologySpreadConstraints: byKey('topologyKey', 'topologyKey', 'whenUnsatisfiable'),
    schedulingGates: byKey('name'),
    resourceClaims: retained('name'),
    tolerations: atomic,
    readinessGates: atomic,
  },
  Container: containerLists,
  EphemeralContainer: containerLists,
  PodStatus: {
    conditions: byKey('type'),
    podIPs: byKey('ip'),
    hostIPs: { ...patchedByKey('ip'), listType: 'atomic' },
    resourceClaimStatuses: retained('name'),
    containerStatuses: atomic,
    initContainerStatuses: atomic,
    ephemeralContainerStatuses: atomic,
  },
  ResourceRequirements: { claims: appliedByKey('name') },
  ServiceAccount: { secrets: byKey('name'), imagePullSecrets: atomic },
  ServiceSpec: { ports: byKey('port', 'port', 'protocol'), clusterIPs: atomic, externalIPs: atomic, ipFamilies: atomic },
  ServiceStatus: { conditions: byKey('type') },
  NodeSpec: { podCIDRs: scalarSet, taints: atomic },
  NodeStatus: { conditions: byKey('type'), addresses: byKey('type') },
  NamespaceStatus: { conditions: byKey('type') },
  NamespaceSpec: { finalizers: atomic },
  Endpoints: { subsets: atomic },
  EndpointSlice: { endpoints: atomic, ports: atomic },
  DeploymentSpec: { strategy: { patchStrategy: 'retainKeys' } },
  DeploymentStatus: { conditions: byKey('type') },
  ReplicaSetStatus: { conditions: byKey('type') },
  ReplicationControllerStatus: { conditions: byKey('type') },
  DaemonSetStatus: { conditions: byKey('type') },
  StatefulSetStatus: { conditions: byKey('type') },
  JobStatus: { conditions: { ...patchedByKey('type'), listType: 'atomic' } },
  CronJobStatus: { active: atomic },
  PersistentVolumeClaimStatus: { conditions: byKey('type') },
  PodDisruptionBudgetSpec: { selector: { patchStrategy: 'replace' } },
  PodDisruptionBudgetStatus: { conditions: byKey('type') },
  V2HorizontalPodAutoscalerStatus: { conditions: byKey('type') },
  V2HorizontalPodAutoscalerSpec: { metrics: atomic },
  CertificateSigningRequestStatus: { conditions: appliedByKey('type') },
  CustomResourceDefinitionStatus: { conditions: appliedByKey('type') },
  APIServiceStatus: { conditions: byKey('type') },
  FlowSchemaStatus: { conditions: byKey('type') },
  PriorityLevelConfigurationStatus: { conditions: byKey('type') },
  ServiceCIDRStatus: { conditions: byKey('type') },
  CSINodeSpec: { drivers: byKey('name') },
  ValidatingWebhookConfiguration: { webhooks: byKey('name') },
  MutatingWebhookConfiguration: { webhooks: byKey('name') },
  ValidatingWebhook: { matchConditions: byKey('name') },
  MutatingWebhook: { matchConditions: byKey('name') },
  AllocatedDeviceStatus: { conditions: appliedByKey('type') },
  CSIDriverSpec: { volumeLifecycleModes: appliedSet },
  ComponentStatus: { conditions: byKey('type') },
  ContainerRestartRuleOnExitCodes: { values: appliedSet },
  ContainerStatus: { allocatedResourcesStatus: byKey('name'), volumeMounts: byKey('mountPath') },
  Endpoint: { addresses: appliedSet },
  NonResourcePolicyRule: { nonResourceURLs: appliedSet, verbs: appliedSet },
  PodFailurePolicyOnExitCodesRequirement: { values: appliedSet },
  ResourceClaimStatus: {
    devices: appliedByKey('driver', 'device', 'pool', 'shareID'),
    reservedFor: byKey('uid'),
  },
  ResourcePolicyRule: { apiGroups: appliedSet, namespaces: appliedSet, resources: appliedSet, verbs: appliedSet },
  ResourceStatus: { resources: appliedByKey('resourceID') },
  JSONSchemaProps: { 'x-kubernetes-validations': byKey('rule') },
  UncountedTerminatedPods: { failed: appliedSet, succeeded: appliedSet },
  ValidatingAdmissionPolicyBindingSpec: { validationActions: appliedSet },
  ValidatingAdmissionPolicyStatus: { conditions: appliedByKey('type') },
  MutatingAdmissionPolicySpec: { matchConditions: byKey('name') },
  NodeAllocatableResourceClaimStatus: { containers: appliedSet },
  ValidatingAdmissionPolicySpec: { matchConditions: byKey('name'), variables: byKey('name') },
};

/** Structs that server-side apply treats as atomic. */
export const atomicStructs: ReadonlySet<string> = new Set([
  'LabelSelector',
  'ObjectReference',
  'LocalObjectReference',
  'TypedLocalObjectReference',
  'SecretReference',
  'ConfigMapKeySelector',
  'CrossVersionObjectReference',
  'DiscoveryV1EndpointPort',
  'EndpointAddress',
  'EndpointPort',
  'FileKeySelector',
  'MatchResources',
  'NamedRuleWithOperations',
  'ParamKind',
  'ParamRef',
  'ServiceBackendPort',
  'TopologySelectorTerm',
  'Variable',
  'SecretKeySelector',
  'ObjectFieldSelector',
  'ResourceFieldSelector',
  'NodeSelector',
  'NodeSelectorTerm',
  'OwnerReference',
  'ScopeSelector',
  'RoleRef',
  'Subject',
]);

/** Maps that server-side apply treats as atomic. All others are owned per key. */
export const atomicMaps: ReadonlySet<string> = new Set([
  'PodSpec.nodeSelector',
  'ReplicationControllerSpec.selector',
  'Scheduling.nodeSelector',
  'ServiceSpec.selector',
]);

/** Struct fields whose ownership server-side apply tracks per subfield, although their type is in `atomicStructs`. */
export const granularStructs: ReadonlySet<string> = new Set(['PersistentVolumeSpec.claimRef']);

/** The defaults of `listMapKeys` fields that a list item may omit, by the item's API type. */
export const keyDefaults: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  ContainerPort: { protocol: 'TCP' },
  // Charts often render an image pull secret with an empty name, which is stored as `{}`.
  LocalObjectReference: { name: '' },
  ServicePort: { protocol: 'TCP' },
};

export function listRule(model: string, field: string): ListRule | undefined {
  const members = Object.hasOwn(listRules, model) ? listRules[model] : undefined;
  return members !== undefined && Object.hasOwn(members, field) ? members[field] : undefined;
}
