import {
  groupResourceText,
  hasReason,
  type KubernetesObject,
  type OwnerReference,
  type Persisted,
  type Pod,
  parseApiVersion,
  resourceTypes,
  type Scale,
} from '@flotilla/api';
import { type ApiClient, type InformerFactory, joinKey, type ServedResource } from '@flotilla/client';
import { controllerOf } from '@flotilla/controller-kit';
import { isObjectNotFound } from '../../shared/not-found.js';
import type { ServedResources } from '../../shared/served-resources.js';

export interface ExpectedScale {
  /** The total desired replicas of the pods' controllers. */
  readonly replicas: number;
  /** Names of pods that have no controller. */
  readonly unmanaged: readonly string[];
}

type Scaled = Persisted & { readonly spec?: { readonly replicas?: number } };
interface OwnScale {
  /** The UID of the workload that defines the replica count. For a Deployment's ReplicaSet, this is the Deployment's UID. */
  readonly uid: string;
  readonly replicas: number;
}
type FindScale = (reference: OwnerReference, namespace: string, signal: AbortSignal) => Promise<OwnScale | undefined>;

/**
 * Returns a function that sums the desired replicas of the pods' controllers. Built-in workloads
 * are read from caches, and other kinds through their scale subresource.
 */
export function scaleFinder(
  informers: InformerFactory,
  client: ApiClient,
  served: ServedResources,
): (pods: readonly Persisted<Pod>[], signal: AbortSignal) => Promise<ExpectedScale> {
  const replicaSets = informers.informer(resourceTypes.replicaSets);
  const deployments = informers.informer(resourceTypes.deployments);
  const controllers = informers.informer(resourceTypes.replicationControllers);
  const statefulSets = informers.informer(resourceTypes.statefulSets);
  const alive = (object: Scaled | undefined, { uid }: OwnerReference) =>
    object?.metadata.uid === uid ? { uid, replicas: object.spec?.replicas ?? 1 } : undefined;

  const finders: Readonly<Record<string, FindScale>> = {
    'ReplicaSet.apps': async (reference, namespace) => {
      const replicaSet = replicaSets.get(joinKey(namespace, reference.name));
      const above = replicaSet?.metadata.uid === reference.uid ? controllerOf(replicaSet) : undefined;
      const isBuiltIn = ['apps', 'extensions'].includes(parseApiVersion(above?.apiVersion ?? 'v1').group);
      if (above?.kind !== 'Deployment' || !isBuiltIn) return alive(replicaSet, reference);
      return alive(deployments.get(joinKey(namespace, above.name)), above) ?? alive(replicaSet, reference);
    },
    'ReplicationController.': async (reference, namespace) =>
      alive(controllers.get(joinKey(namespace, reference.name)), reference),
    'StatefulSet.apps': async (reference, namespace) => alive(statefulSets.get(joinKey(namespace, reference.name)), reference),
  };
  const byScale: FindScale = async (reference, namespace, signal) => {
    const type = served.ofKind(parseApiVersion(reference.apiVersion).group, reference.kind);
    if (type === undefined) throw new Error(`no matches for kind "${reference.kind}" in version "${reference.apiVersion}"`);
    const resource = client.resource<KubernetesObject>(type);
    try {
      const scale = await resource.getSubresource<Scale>(reference.name, 'scale', { namespace, signal });
      const { uid } = reference;
      return scale.metadata.uid === uid ? { uid, replicas: scale.spec.replicas ?? 0 } : undefined;
    } catch (error) {
      // A custom resource without a scale subresource responds as if the object did not exist.
      if (isObjectNotFound(error, reference.name) && (await servesScale(client, type, signal))) return undefined;
      if (hasReason(error, 'NotFound'))
        throw new Error(
          `${groupResourceText({ group: type.group, resource: type.plural })} does not implement the scale subresource`,
        );
      throw error;
    }
  };

  return async (pods, signal) => {
    const scales = new Map<string, number>();
    const unmanaged: string[] = [];
    for (const pod of pods) {
      const { name, namespace = '' } = pod.metadata;
      const reference = controllerOf(pod);
      if (reference === undefined) {
        unmanaged.push(name);
        continue;
      }
      if (scales.has(reference.uid)) continue;
      const { group } = parseApiVersion(reference.apiVersion);
      // Pods restored from an old cluster may name their ReplicaSet by its former API group.
      const find = finders[`${reference.kind}.${group === 'extensions' ? 'apps' : group}`] ?? byScale;
      const scale = await find(reference, namespace, signal);
      if (scale === undefined) throw new Error(`found no controllers for pod "${name}"`);
      scales.set(scale.uid, scale.replicas);
    }
    return { replicas: [...scales.values()].reduce((sum, replicas) => sum + replicas, 0), unmanaged };
  };
}

async function servesScale(client: ApiClient, { group, version, plural }: ServedResource, signal: AbortSignal): Promise<boolean> {
  const path = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  const { resources } = await client.request<{ readonly resources: readonly { readonly name: string }[] }>({
    method: 'GET',
    path,
    signal,
  });
  return resources.some(({ name }) => name === `${plural}/scale`);
}
