import {
  applicationMarkOf,
  type DaemonSet,
  endedReplicas,
  isReady,
  type Persisted,
  type PersistentVolumeClaim,
  type Pod,
  type ResourceNames,
  releaseRecordLabel,
  resourceTypes,
} from '@flotilla/api';
import { type Application, countAt, markOf } from '@flotilla/records';
import { type View, workloadOf } from '@flotilla/why';
import { gatewayApi } from '../plan/foreign-hosts.ts';

export interface Workload {
  readonly object: Persisted;
  readonly pods: readonly Persisted<Pod>[];
  /** Undefined for a Job or CronJob, whose pods are meant to end. */
  readonly replicas: { readonly ready: number; readonly wanted: number } | undefined;
}

/** The objects of an application's own namespace that say that they belong to it. Other tenants can set that mark too. */
export interface Members extends Application {
  readonly workloads: readonly Workload[];
  /** Ingresses and routes. */
  readonly sites: readonly Persisted[];
  readonly services: readonly Persisted[];
  readonly claims: readonly Persisted<PersistentVolumeClaim>[];
  /** The metadata of its records. */
  readonly records: readonly Persisted[];
}

const { deployments, statefulSets, daemonSets, replicaSets, replicationControllers, cronJobs, jobs, pods } = resourceTypes;
const { services, ingresses, persistentVolumeClaims, secrets } = resourceTypes;
export const workloadTypes: readonly ResourceNames[] = [
  ...[deployments, statefulSets, daemonSets, replicaSets, replicationControllers],
  ...[cronJobs, jobs, pods],
];
export const siteTypes: readonly ResourceNames[] = [
  ingresses,
  { ...gatewayApi, kind: 'HTTPRoute', plural: 'httproutes' },
  { ...gatewayApi, kind: 'GRPCRoute', plural: 'grpcroutes' },
];

/**
 * Finds applications by their records, and by their objects for a user who may not list Secrets.
 * @param namespace undefined for all
 */
export function membersIn(view: View, namespace: string | undefined): readonly Members[] {
  const found = new Map<string, Application>();
  const byApplication = <T extends Persisted>(objects: readonly T[], ownerOf: (object: T) => Application | undefined) =>
    Map.groupBy(objects, (object) => {
      const owner = ownerOf(object);
      if (owner === undefined || owner.namespace !== object.metadata.namespace) return undefined;
      found.set(markOf(owner), owner);
      return markOf(owner);
    });
  const marked = (types: readonly ResourceNames[]) =>
    byApplication(
      types.flatMap((type) => view.list(type, namespace) ?? []),
      // A ReplicaSet inherits the mark of its Deployment.
      (object) => (object.kind === 'ReplicaSet' && object.metadata.ownerReferences ? undefined : applicationMarkOf(object)),
    );

  const workloads = marked(workloadTypes);
  const sites = marked(siteTypes);
  const ownServices = byApplication(view.list(services, namespace) ?? [], applicationMarkOf);
  const claims = byApplication(view.list(persistentVolumeClaims, namespace) ?? [], applicationMarkOf);
  const records = byApplication(view.list(secrets, namespace) ?? [], ({ metadata: { namespace = '', labels } }) => {
    const name = labels?.[releaseRecordLabel];
    return name ? { namespace, name } : undefined;
  });
  const podsByWorkload = Map.groupBy(view.list(pods, namespace) ?? [], (pod) => workloadOf(view, pod).metadata.uid);

  return [...found].map(([mark, application]) => ({
    ...application,
    workloads: (workloads.get(mark) ?? []).map((object) => {
      const own = podsByWorkload.get(object.metadata.uid) ?? [];
      return { object, pods: own, replicas: replicasOf(view, object, own) };
    }),
    sites: sites.get(mark) ?? [],
    services: ownServices.get(mark) ?? [],
    claims: claims.get(mark) ?? [],
    records: records.get(mark) ?? [],
  }));
}

/** Readiness is counted from the pods, because a workload's status stands still while its controller is away. */
function replicasOf(view: View, object: Persisted, own: readonly Persisted<Pod>[]): Workload['replicas'] {
  const wanted = wantedOf(view, object, own);
  if (wanted === undefined) return undefined;
  const ready = own.filter((pod) => isReady(pod) && pod.metadata.deletionTimestamp === undefined).length;
  return { ready, wanted };
}

function wantedOf(view: View, object: Persisted, own: readonly Persisted<Pod>[]): number | undefined {
  const replicas = countAt(object, 'spec', 'replicas');
  if (object.kind === 'Deployment') {
    const isOwn = ({ metadata }: Persisted) => metadata.ownerReferences?.some(({ uid }) => uid === object.metadata.uid);
    const sets = (view.list(replicaSets, object.metadata.namespace) ?? []).filter(isOwn);
    return Math.max(0, replicas - sets.reduce((sum, set) => sum + endedReplicas(set), 0));
  }
  if (['StatefulSet', 'ReplicaSet', 'ReplicationController'].includes(object.kind ?? '')) return replicas;
  // The cast is safe, because the kind is checked.
  if (object.kind === 'DaemonSet') return (object as Persisted<DaemonSet>).status?.desiredNumberScheduled ?? 0;
  if (object.kind === 'Pod') return own[0]?.status?.phase === 'Succeeded' ? 0 : 1;
  return undefined;
}
