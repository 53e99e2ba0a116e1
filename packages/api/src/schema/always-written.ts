/**
 * By model: fields that Go serializes even when unset, because they are structs or lack
 * `omitempty`. Required fields and the top-level metadata, spec and status are implied. The
 * published models lack this information.
 */
export const alwaysWritten: Readonly<Record<string, string>> = {
  APIGroup: 'preferredVersion',
  AllocatedDeviceStatus: 'conditions',
  AllocationResult: 'devices',
  CSINodeDriver: 'topologyKeys',
  ClusterRole: 'rules',
  Container: 'resources',
  ContainerImage: 'names',
  ContainerStatus: 'lastState state',
  CustomResourceDefinitionStatus: 'acceptedNames conditions storedVersions',
  DaemonSetSpec: 'updateStrategy',
  DeploymentSpec: 'strategy',
  DeviceClaim: 'requests',
  Endpoint: 'conditions',
  EndpointSlice: 'ports',
  Event: 'reportingComponent reportingInstance source',
  EventsV1Event: 'deprecatedSource regarding',
  FlowSchemaSpec: 'matchingPrecedence',
  IngressServiceBackend: 'port',
  IngressStatus: 'loadBalancer',
  JobTemplateSpec: 'metadata spec',
  LimitedPriorityLevelConfiguration: 'limitResponse',
  NetworkPolicySpec: 'podSelector',
  NodeDaemonEndpoints: 'kubeletEndpoint',
  NodeRuntimeHandler: 'name',
  NodeStatus: 'daemonEndpoints nodeInfo',
  PersistentVolumeClaimSpec: 'resources',
  PersistentVolumeClaimTemplate: 'metadata',
  PodTemplate: 'template',
  PodTemplateSpec: 'metadata spec',
  ProjectedVolumeSource: 'sources',
  QueuingConfiguration: 'handSize queueLengthLimit queues',
  ReplicaSetSpec: 'template',
  ResourceClaimSpec: 'devices',
  ResourceClaimTemplateSpec: 'metadata',
  ResourceFieldSelector: 'divisor',
  ResourcePolicyRule: 'namespaces',
  ResourceSliceSpec: 'devices',
  Role: 'rules',
  SelfSubjectReviewStatus: 'userInfo',
  ServiceStatus: 'loadBalancer',
  StatefulSetOrdinals: 'start',
  StatefulSetSpec: 'serviceName updateStrategy',
  StatefulSetStatus: 'availableReplicas',
  TokenReviewStatus: 'user',
  V2HorizontalPodAutoscalerStatus: 'currentMetrics',
};

/** By model: required fields that are pointers in Go, and so are absent until they are set. */
export const requiredPointers: Readonly<Record<string, string>> = {
  CapacityRequestPolicyRange: 'min',
  DaemonSetSpec: 'selector',
  DeploymentSpec: 'selector',
  HTTPIngressPath: 'pathType',
  IPAddressSpec: 'parentRef',
  MutatingWebhook: 'sideEffects',
  ReplicaSetSpec: 'selector',
  ScaleIOPersistentVolumeSource: 'secretRef',
  ScaleIOVolumeSource: 'secretRef',
  StatefulSetSpec: 'selector',
  ValidatingWebhook: 'sideEffects',
};

/** By model: required fields that have `omitempty` in Go, and so are absent if they are zero. */
export const requiredOmitempty: Readonly<Record<string, string>> = {
  ContainerRestartRule: 'action',
  ContainerRestartRuleOnExitCodes: 'operator',
  CounterSet: 'counters',
  DeviceCounterConsumption: 'counters',
  ParentReference: 'name resource',
  PodCertificateProjection: 'keyType signerName',
};
