import { type ContainerStatus, type Event, kinds, type Node, type Pod, type PodSpec } from '@flotilla/api';
import { defined } from '@flotilla/base';
import type { FakeCluster } from '@flotilla/client/testing';
import { eventually, until } from '@flotilla/testing';

export const nodeName = 'node-t';

/** The API objects of a node under test. */
export interface NodeObjects {
  readonly api: FakeCluster;
  addPod(name: string, spec: PodSpec): Pod;
  pod(name: string): Pod | undefined;
  node(): Node | undefined;
  /** Sets the Node's pod CIDR, as the controller manager would. */
  assignRange(podCIDR: string): void;
  untilPod(name: string, condition: (pod: Pod) => boolean): Promise<Pod>;
}

export function nodeObjects(api: FakeCluster): NodeObjects {
  return {
    api,
    addPod: (name, spec) =>
      api.storage.put(kinds.pods, {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, namespace: 'default', generation: 1 },
        spec: { nodeName, ...spec },
      } as Pod),
    pod: (name) => api.storage.find(kinds.pods, 'default', name),
    node: () => api.storage.find(kinds.nodes, '', nodeName),
    assignRange(podCIDR) {
      const registered = defined(api.storage.find(kinds.nodes, '', nodeName), 'the node is registered before it gets a range');
      api.storage.put(kinds.nodes, { ...registered, spec: { ...registered.spec, podCIDR } } as Node);
    },
    async untilPod(name, condition) {
      const matching = () => {
        const pod = api.storage.find(kinds.pods, 'default', name);
        return pod !== undefined && condition(pod) && pod;
      };
      // The cast is safe, because `eventually` retries while the result is `false`.
      return (await eventually(`pod ${name}: ${condition}`, matching, 60_000, 10)) as Pod;
    },
  };
}

/**
 * Simulates a store outage: the API server responds with 503 and closes all watches.
 * @returns a function that ends the outage
 */
export function loseStore({ api }: NodeObjects): () => void {
  api.fault = () => ({ code: 503, reason: 'ServiceUnavailable' });
  api.breakConnections();
  return () => {
    api.fault = () => undefined;
  };
}

export function statusOf(pod: Pod | undefined, name: string): ContainerStatus | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = pod?.status ?? {};
  return [...containerStatuses, ...initContainerStatuses].find((status) => status.name === name);
}

export function isReady(pod: Pod): boolean {
  return pod.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
}

/** Marks the pod as terminating, as the API server does for a graceful deletion. */
export function requestDeletion({ api }: NodeObjects, pod: Pod, deletionGracePeriodSeconds: number): void {
  const metadata = { ...pod.metadata, deletionTimestamp: '2026-01-01T00:00:00Z', deletionGracePeriodSeconds };
  api.storage.put(kinds.pods, { ...(api.storage.find(kinds.pods, 'default', pod.metadata.name ?? '') ?? pod), metadata } as Pod);
}

/** The last version of the pod that the API stored. */
export function lastOf({ api }: NodeObjects, { metadata: { uid } }: Pod): Pod {
  const states = api.storage.eventsAfter(0).filter(({ object }) => object.metadata.uid === uid);
  return states.at(-1)?.object as Pod; // The cast is safe, because the object was found by a pod's UID.
}

export async function eventOf({ api }: NodeObjects, reason: string): Promise<Event> {
  const find = () => api.storage.list(kinds.events).find((event) => event.reason === reason);
  await until(() => find() !== undefined);
  return find() as Event; // The cast is safe, because the wait above has found the event.
}
