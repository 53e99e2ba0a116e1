import {
  type Namespace,
  type Node,
  type Pod,
  type PodDisruptionBudget,
  type ReplicaSet,
  type ReplicationController,
  resourceTypes,
  type Service,
  type StatefulSet,
} from '@flotilla/api';
import type { Informer, InformerFactory } from '@flotilla/client';

interface Informers {
  readonly pods: Informer<Pod>;
  readonly nodes: Informer<Node>;
  readonly namespaces: Informer<Namespace>;
  readonly services: Informer<Service>;
  readonly replicaSets: Informer<ReplicaSet>;
  readonly statefulSets: Informer<StatefulSet>;
  readonly replicationControllers: Informer<ReplicationController>;
  readonly budgets: Informer<PodDisruptionBudget>;
}

export function openInformers(factory: InformerFactory): Informers {
  return {
    pods: factory.informer(resourceTypes.pods, { fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' }),
    nodes: factory.informer(resourceTypes.nodes),
    namespaces: factory.informer(resourceTypes.namespaces),
    services: factory.informer(resourceTypes.services),
    replicaSets: factory.informer(resourceTypes.replicaSets),
    statefulSets: factory.informer(resourceTypes.statefulSets),
    replicationControllers: factory.informer(resourceTypes.replicationControllers),
    budgets: factory.informer(resourceTypes.podDisruptionBudgets),
  };
}
