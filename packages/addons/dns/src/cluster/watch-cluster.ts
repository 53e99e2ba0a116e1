import { type KubernetesObject, linkNames, type Persisted, type Pod, resourceTypes } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { Informer, InformerFactory } from '@flotilla/client';
import type { EventRecorder } from '@flotilla/controller-kit';
import { type Address, objectAddress } from './addresses.ts';
import { ClusterIndex } from './cluster-index.ts';
import { serviceProblem, sliceProblem } from './object-problems.ts';
import type { RecordNamingOptions } from './service-records.ts';

export const podModes = ['insecure', 'verified', 'disabled'] as const;
/** Which `<ip>.<namespace>.pod` names resolve: any IP, only those of existing pods, or none. */
export type PodMode = (typeof podModes)[number];

export interface Cluster {
  readonly index: ClusterIndex;
  readonly hasPod: (namespace: string, address: Address) => boolean;
  /** Whether the informers have synced. */
  readonly synced: () => boolean;
}

/** Returns a view of the cluster that stays current while the factory runs. */
export function watchCluster(factory: InformerFactory, naming: RecordNamingOptions, podMode: PodMode, clock: Clock): Cluster {
  const index = new ClusterIndex(naming, clock);
  const namespaces = factory.informer(resourceTypes.namespaces);
  const services = factory.informer(resourceTypes.services);
  const slices = factory.informer(resourceTypes.endpointSlices);
  namespaces.addHandler({
    added: (namespace) => index.setNamespace(namespace),
    deleted: (namespace) => index.deleteNamespace(namespace),
  });
  services.addHandler({
    added: (service) => index.setService(service),
    updated: (_before, service) => index.setService(service),
    deleted: (service) => index.deleteService(service),
  });
  slices.addHandler({
    added: (slice) => index.setSlice(slice),
    updated: (before, slice) => index.setSlice(slice, before),
    deleted: (slice) => index.deleteSlice(slice),
  });
  // The server does not wait for these, so that it also serves from a checkpoint that lacks them.
  factory.informer(resourceTypes.networkPolicies, { labelSelector: linkNames.label }).addHandler({
    added: (policy) => index.links.set(policy),
    updated: (_before, policy) => index.links.set(policy),
    deleted: (policy) => index.links.delete(policy),
  });
  const pods = podMode === 'verified' ? watchPods(factory) : undefined;
  const informers = [namespaces, services, slices, ...(pods === undefined ? [] : [pods])];
  return {
    index,
    hasPod: (namespace, address) => pods?.hasPod(namespace, address) ?? podMode === 'insecure',
    synced: () => informers.every((informer) => informer.hasSynced),
  };
}

/** Emits a Warning event for each Service and EndpointSlice that cannot be served as written. */
export function reportProblems(factory: InformerFactory, recorder: Pick<EventRecorder, 'warning'>): void {
  const watch = <T extends KubernetesObject>(informer: Informer<T>, problemOf: (object: T) => string | undefined) => {
    const check = (object: Persisted<T>, before?: Persisted<T>) => {
      const problem = problemOf(object);
      if (problem === undefined || (before?.metadata.uid === object.metadata.uid && problemOf(before) === problem)) return;
      recorder.warning(object, 'InvalidDNSRecord', problem);
    };
    informer.addHandler({ added: (object) => check(object), updated: (before, object) => check(object, before) });
  };
  watch(factory.informer(resourceTypes.services), serviceProblem);
  watch(factory.informer(resourceTypes.endpointSlices), sliceProblem);
}

function watchPods(factory: InformerFactory) {
  const pods = factory.informer(resourceTypes.pods);
  pods.addIndex('address', podAddresses);
  return {
    get hasSynced() {
      return pods.hasSynced;
    },
    hasPod: (namespace: string, address: Address) => pods.byIndex('address', `${namespace}/${address}`).length > 0,
  };
}

/** Index keys of a pod. A terminating or finished pod has none, because its IP may soon be reused. */
export function podAddresses({ metadata, status }: Pod): string[] {
  if (metadata.deletionTimestamp !== undefined || status?.phase === 'Succeeded' || status?.phase === 'Failed') return [];
  return (status?.podIPs ?? []).map(({ ip }) => `${metadata.namespace}/${objectAddress(ip)}`);
}
