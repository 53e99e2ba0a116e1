import type { Node, Persisted, Pod, ResourceClaim } from '@flotilla/api';

/** A cluster change that may make a pod schedulable. Pod events are about assigned pods. */
export type ClusterEvent =
  | { readonly type: 'nodeAdded'; readonly node: Persisted<Node> }
  | { readonly type: 'nodeUpdated'; readonly before: Persisted<Node>; readonly after: Persisted<Node> }
  | { readonly type: 'nodeDeleted'; readonly node: Persisted<Node> }
  | { readonly type: 'podAdded'; readonly pod: Persisted<Pod> }
  | { readonly type: 'podUpdated'; readonly before: Persisted<Pod>; readonly after: Persisted<Pod> }
  | { readonly type: 'podDeleted'; readonly pod: Persisted<Pod> }
  /** A PersistentVolumeClaim, PersistentVolume or StorageClass changed. */
  | { readonly type: 'storageChanged' }
  /** Devices may have become available; or, if `claim` is set, only that ResourceClaim changed. */
  | { readonly type: 'devicesChanged'; readonly claim?: ResourceClaim | undefined };

/** The node that an event makes available or changes. */
export function nodeOf(event: ClusterEvent): Persisted<Node> | undefined {
  switch (event.type) {
    case 'nodeAdded':
      return event.node;
    case 'nodeUpdated':
      return event.after;
    default:
      return undefined;
  }
}

/** Whether the event adds a node that passes a check, or makes a node pass that failed it before. */
export function nodeStartsToPass(event: ClusterEvent, passes: (node: Persisted<Node>) => boolean): boolean {
  if (event.type === 'nodeUpdated') return passes(event.after) && !passes(event.before);
  return event.type === 'nodeAdded' && passes(event.node);
}
