/** Turns the saved objects of a namespace into those of a copy, which runs nothing and takes nothing from the original. */

import {
  composeNames,
  confineUsersLabel,
  gatewaySharing,
  gatewaySource,
  isRecord,
  linkNames,
  type Persisted,
  type RoleBinding,
  readJson,
  type Secret,
  type Service,
} from '@flotilla/api';
import { lastAppliedAnnotation } from '@flotilla/cluster';
import { isKind, omit } from '../namespace-objects.ts';
import { hasPods, isolated, namesSecret, stopped } from './workloads.ts';

/** On the Namespace of a copy: the name of the original. */
export const copyOfAnnotation = 'backup.flotilla.local/copy-of';

const applicationAnnotation = 'flotilla.local/application';
const helmNamespaceAnnotation = 'meta.helm.sh/release-namespace';
const nameLabel = 'kubernetes.io/metadata.name';

export interface Names {
  readonly original: string;
  readonly copy: string;
}

/** A kind that is not known to be passive stays out, because its controller might act in the original's name. */
const passiveKinds: readonly string[] = [
  ...[
    'Namespace',
    'ServiceAccount',
    'Secret',
    'ConfigMap',
    'PersistentVolumeClaim',
    'Service',
    'LimitRange',
    'ResourceQuota',
  ].map((kind) => `v1/${kind}`),
  'networking.k8s.io/v1/NetworkPolicy',
  'policy/v1/PodDisruptionBudget',
  'rbac.authorization.k8s.io/v1/Role',
  'rbac.authorization.k8s.io/v1/RoleBinding',
  'resource.k8s.io/v1/ResourceClaimTemplate',
];

const reasons = {
  addresses: "the copy must not take the original's hostnames or addresses",
  links: "the copy must not join the original's networks",
  pods: 'they would run pods',
  history: "they are the original's history, and going back to it would affect the original",
  unknown: 'their controllers might run pods or act for the original',
};

export function asSecret(object: Persisted): Secret | undefined {
  return isKind(object, 'v1/Secret') ? object : undefined;
}

/** @returns why the copy does not get this object, if it does not */
export function reasonToLeaveOut(object: Persisted, all: readonly Persisted[]): string | undefined {
  const { apiVersion, kind, metadata } = object;
  const secret = asSecret(object);
  if (secret !== undefined) {
    if (['flotilla.local/release', 'helm.sh/release.v1'].includes(secret.type ?? '')) return reasons.history;
    const isMounted = all.some((other) => namesSecret(other, metadata.name));
    return secret.type === 'kubernetes.io/tls' && !isMounted ? reasons.addresses : undefined;
  }

  if (kind === 'NetworkPolicy' && metadata.labels?.[linkNames.label] !== undefined) return reasons.links;

  const isOfGateway = metadata.labels?.['flotilla.local/gateway-uid'] !== undefined;
  const isRouting =
    apiVersion.startsWith('gateway.networking.k8s.io/') || ['Ingress', 'Endpoints', 'EndpointSlice'].includes(kind);
  if (isOfGateway || isRouting) return reasons.addresses;

  const isRevision = kind === 'ReplicaSet' && metadata.ownerReferences?.some((owner) => owner.kind === 'Deployment');
  if (isRevision || kind === 'ControllerRevision') return reasons.history;
  if (hasPods(object) || passiveKinds.includes(`${apiVersion}/${kind}`)) return undefined;
  return ['Pod', 'Job', 'HorizontalPodAutoscaler'].includes(kind) ? reasons.pods : reasons.unknown;
}

/**
 * @param uids those of all objects that the copy gets
 * @param warn receives what its owner would not expect
 */
export function copyOf(saved: Persisted, names: Names, uids: ReadonlySet<string>, warn: (text: string) => void): Persisted {
  const ownerReferences = (saved.metadata.ownerReferences ?? []).filter(({ uid }) => uids.has(uid));
  const metadata = {
    // An operator's finalizer would hold up the copy's deletion, or clean up what the original still uses.
    ...omit(saved.metadata, ['finalizers', 'ownerReferences']),
    ...(ownerReferences.length > 0 && { ownerReferences }),
    ...(saved.metadata.annotations && { annotations: annotationsOf(saved, names) }),
  };
  if (saved.kind === 'Namespace') return namespaceCopy({ ...saved, metadata }, names);

  const object: Persisted = { ...saved, metadata: { ...metadata, namespace: names.copy } };
  if (hasPods(object)) return stopped(isolated(object, warn));
  if (isKind(object, 'v1/Service')) return internalService(object);
  if (object.kind === 'RoleBinding') return withOwnAccounts(object as Persisted<RoleBinding>, names); // The kind determines the type.
  if (object.kind === 'NetworkPolicy') return withOwnSelectors(object, names);

  const secret = asSecret(object);
  if (secret?.type !== 'kubernetes.io/service-account-token') return object;
  const token = { ...object, data: { ...secret.data, namespace: btoa(names.copy) } };
  return token;
}

function annotationsOf(saved: Persisted, { copy }: Names): Record<string, string> {
  const annotations = { ...saved.metadata.annotations };
  const application = annotations[applicationAnnotation];
  if (application !== undefined) annotations[applicationAnnotation] = application.replace(/^[^/]*/, copy);
  if (annotations[helmNamespaceAnnotation] !== undefined) annotations[helmNamespaceAnnotation] = copy;

  // An apply resets what this annotation has and the files lack, so it starts a workload whose file names no replicas.
  const applied = readJson(annotations[lastAppliedAnnotation] ?? '').value;
  if (isRecord(applied) && isRecord(applied['metadata'])) {
    const moved = {
      ...applied,
      apiVersion: saved.apiVersion,
      kind: saved.kind,
      metadata: { ...applied['metadata'], namespace: copy },
    };
    annotations[lastAppliedAnnotation] = JSON.stringify(hasPods(saved) && saved.kind !== 'CronJob' ? stopped(moved) : moved);
  }
  return annotations;
}

/** It keeps the labels that confine pods. Any other may be what admits the original to other namespaces or to a Gateway. */
function namespaceCopy(namespace: Persisted, { original, copy }: Names): Persisted {
  const { labels = {}, annotations = {} } = namespace.metadata;
  const confines = (key: string) => key.startsWith('pod-security.kubernetes.io/') || key === confineUsersLabel;
  const kept = omit(annotations, [lastAppliedAnnotation, applicationAnnotation, gatewaySharing.allowClusterBackends]);
  const metadata = {
    ...omit(namespace.metadata, ['managedFields']),
    name: copy,
    labels: Object.fromEntries(Object.entries(labels).filter(([key]) => confines(key))),
    annotations: { ...kept, [copyOfAnnotation]: original },
  };
  return { ...namespace, metadata };
}

function internalService(service: Persisted & Service): Persisted {
  const { spec, metadata } = service;
  const external = [
    'allocateLoadBalancerNodePorts',
    'externalIPs',
    'externalTrafficPolicy',
    'healthCheckNodePort',
    'loadBalancerClass',
    'loadBalancerIP',
    'loadBalancerSourceRanges',
  ];
  const internal = {
    ...omit(spec, spec.clusterIP === 'None' ? external : [...external, 'clusterIP', 'clusterIPs']),
    type: spec.type === 'ExternalName' ? spec.type : 'ClusterIP',
    ports: (spec.ports ?? []).map((port) => omit(port, ['nodePort'])),
  };

  // Load balancers and DNS controllers take addresses and hostnames from annotations of their own.
  const kept = [
    applicationAnnotation,
    lastAppliedAnnotation,
    composeNames.allPortsAnnotation,
    composeNames.aliasesAnnotation,
    gatewaySource.annotation,
  ];
  const isOfTool = (key: string) => kept.includes(key) || key.startsWith('meta.helm.sh/');
  const annotations = Object.fromEntries(Object.entries(metadata.annotations ?? {}).filter(([key]) => isOfTool(key)));
  const copy = { ...omit(service, ['status']), metadata: { ...metadata, annotations }, spec: internal };
  return copy;
}

function withOwnAccounts(binding: Persisted<RoleBinding>, { original, copy }: Names): Persisted<RoleBinding> {
  const subjects = (binding.subjects ?? []).map((subject) =>
    subject.namespace === original ? { ...subject, namespace: copy } : subject,
  );
  return { ...binding, subjects };
}

/** A policy that names its own namespace means the copy's. */
function withOwnSelectors(policy: Persisted, { original, copy }: Names): Persisted {
  const renamed = (name: unknown) => (name === original ? copy : name);
  return JSON.parse(JSON.stringify(policy), (key, value: unknown) => {
    if (key === nameLabel) return renamed(value);
    if (!isRecord(value) || value['key'] !== nameLabel || !Array.isArray(value['values'])) return value;
    return { ...value, values: value['values'].map(renamed) };
  });
}
