import {
  gatewayIdentity,
  type Job,
  type KubernetesObject,
  type Persisted,
  type PersistentVolumeClaim,
  type Pod,
  podIsTerminal,
  type Secret,
  type Service,
} from '@flotilla/api';
import { rootCaConfigMapName } from '@flotilla/api/internal/root-ca.js';
import { isRecreated, unscheduled } from './pods.js';

/**
 * The order in which kinds are restored; `*` stands for all others. Dependencies come first, and owned
 * objects precede the owners that would otherwise recreate them. ResourceQuotas come late, because a quota
 * rejects requests until its usage is computed.
 */
const creationOrder = [
  'Namespace',
  'NetworkPolicy',
  'ServiceAccount',
  'Secret',
  'ConfigMap',
  'Role',
  'RoleBinding',
  'PersistentVolumeClaim',
  'LimitRange',
  'Service',
  'ControllerRevision',
  'Pod',
  'ReplicaSet',
  'Job',
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  '*',
  'ResourceQuota',
];

interface Kinds {
  'v1/Pod': Pod;
  'v1/Secret': Secret;
  'v1/Service': Service;
  'v1/PersistentVolumeClaim': PersistentVolumeClaim;
  'batch/v1/Job': Job;
}

export function isKind<K extends keyof Kinds>(object: KubernetesObject, kind: K): object is Kinds[K] {
  return `${object.apiVersion}/${object.kind}` === kind;
}

/**
 * Selects and orders the objects to create.
 * @param skip is called for each other object
 */
export function objectsToRestore(
  objects: readonly Persisted[],
  skip: (object: Persisted, reason: string) => void,
): readonly Persisted[] {
  const rank = ({ kind }: Persisted) => creationOrder.indexOf(creationOrder.includes(kind) ? kind : '*');
  const hasSelector = (name: string | undefined) =>
    objects.some(
      (candidate) =>
        isKind(candidate, 'v1/Service') && candidate.metadata.name === name && candidate.spec?.selector !== undefined,
    );
  const isGenerated = (object: KubernetesObject) => {
    const { name, labels, ownerReferences = [] } = object.metadata;
    if (ownerReferences.some(({ kind }) => kind === 'Pod')) return true;
    if (object.kind === 'Endpoints') return hasSelector(name);
    if (object.kind === 'EndpointSlice')
      return labels?.['endpointslice.kubernetes.io/managed-by']?.endsWith('-controller.k8s.io');
    if (object.kind === 'Role' || object.kind === 'RoleBinding') return name === gatewayIdentity.role;
    if (object.kind === 'ConfigMap') return name === rootCaConfigMapName;
    return isKind(object, 'v1/Pod') && isRecreated(object);
  };
  const isWanted = (object: Persisted) => {
    if (object.metadata.deletionTimestamp !== undefined) skip(object, 'they were being deleted');
    else if (hasFinished(object)) skip(object, 'finished work must not run again');
    else if (isGenerated(object)) skip(object, 'controllers create them');
    else return true;
    return false;
  };
  return objects.filter(isWanted).sort((a, b) => rank(a) - rank(b));
}

function hasFinished(object: KubernetesObject): boolean | undefined {
  if (isKind(object, 'v1/Pod')) return podIsTerminal(object);
  if (!isKind(object, 'batch/v1/Job')) return false;
  return object.status?.conditions?.some(({ type, status }) => ['Complete', 'Failed'].includes(type) && status === 'True');
}

/** What `creatable` changes in an object, besides its UID and status. */
export function changesTo(saved: KubernetesObject): readonly string[] {
  // The API server and the controllers add their own finalizers again.
  const finalizers = (saved.metadata.finalizers ?? []).filter((name) => !/^(?:[^/]*\.)?kubernetes\.io\//.test(name));
  return [
    ...finalizers.map((name) => `Removed the finalizer ${name}`),
    ...(isTokenSecret(saved) ? ['Issued a new token'] : []),
    ...(isKind(saved, 'v1/Pod') && saved.spec.nodeName !== undefined ? ['Scheduled again'] : []),
  ];
}

function isTokenSecret(object: KubernetesObject): boolean {
  return isKind(object, 'v1/Secret') && object.type === 'kubernetes.io/service-account-token';
}

/** Removes the identity, owners and finalizers that the old cluster assigned. */
export function withNewIdentity<T extends KubernetesObject>(object: T): T {
  const assigned = ['uid', 'resourceVersion', 'creationTimestamp', 'generation', 'ownerReferences', 'finalizers'];
  return { ...object, metadata: omit(object.metadata, assigned) };
}

/** The body of the request that creates a saved object again. */
export function toCreateBody(saved: KubernetesObject): KubernetesObject {
  const object = withNewIdentity(saved);
  if (isKind(object, 'v1/Pod')) return unscheduled(object);
  if (isKind(object, 'batch/v1/Job') && object.spec?.manualSelector !== true) return withoutGeneratedSelector(object);
  if (isTokenSecret(object)) return withoutAnnotations(omit(object, ['data']), ['kubernetes.io/service-account.uid']);
  if (!isKind(object, 'v1/PersistentVolumeClaim')) return object;
  return withoutAnnotations(object, [
    'pv.kubernetes.io/bind-completed',
    'pv.kubernetes.io/bound-by-controller',
    'volume.kubernetes.io/selected-node',
  ]);
}

/** Variants of the Service to try in order, each with fewer of its old allocations, which may be taken or out of range. */
export function serviceFallbacks(service: Service): readonly Service[] {
  const { spec = {} } = service;
  const withoutIp = spec.clusterIP === 'None' ? spec : omit(spec, ['clusterIP', 'clusterIPs']);
  const ports = (spec.ports ?? []).map((port) => omit(port, ['nodePort']));
  return [
    { ...service, spec: withoutIp },
    { ...service, spec: { ...omit(withoutIp, ['healthCheckNodePort']), ports } },
  ];
}

function withoutGeneratedSelector(job: Job): Job {
  if (job.spec === undefined) return job;
  const unlabelled = (metadata: Job['metadata'] = {}) => ({
    ...metadata,
    labels: omit(metadata.labels ?? {}, ['controller-uid', 'batch.kubernetes.io/controller-uid']),
  });
  const template = { ...job.spec.template, metadata: unlabelled(job.spec.template.metadata) };
  return { ...job, metadata: unlabelled(job.metadata), spec: { ...omit(job.spec, ['selector']), template } };
}

function withoutAnnotations(object: KubernetesObject, names: readonly string[]): KubernetesObject {
  return { ...object, metadata: { ...object.metadata, annotations: omit(object.metadata.annotations ?? {}, names) } };
}

function omit<T extends object>(object: T, optionalFields: readonly string[]): T {
  return Object.fromEntries(Object.entries(object).filter(([field]) => !optionalFields.includes(field))) as T;
}
