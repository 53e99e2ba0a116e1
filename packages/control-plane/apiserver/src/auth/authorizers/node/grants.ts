import { nodeLeaseNamespace } from '@flotilla/api';
/** What must hold for the object or the selector of a request. */
export type Condition =
  | 'always'
  | 'named-like-node'
  /** The field selector limits the request to the node's own objects. */
  | 'selects-node'
  /** The node graph connects the object to the node. */
  | 'linked'
  | 'is-kube-system'
  | 'is-image-catalog';

export interface Grant {
  readonly verbs: readonly string[];
  /** Absent for the main resource alone; `*` for the main resource and every subresource. */
  readonly subresource?: string;
  /** Absent if the namespace does not matter; `*` for any one namespace. */
  readonly namespace?: string;
  readonly when: Condition;
}

export const readVerbs: readonly string[] = ['get', 'list', 'watch'];
export const editVerbs: readonly string[] = ['update', 'patch'];
export const itemVerbs: readonly string[] = ['get', 'create', ...editVerbs, 'delete'];
export const collectionVerbs: readonly string[] = ['list', 'watch', 'deletecollection'];

const getLinked: Grant = { verbs: ['get'], when: 'linked' };
const readLinkedInNamespace: Grant = { verbs: readVerbs, namespace: '*', when: 'linked' };

/**
 * Everything that a node may do with these resources, by API group and resource. Writes that are
 * always granted are limited by NodeRestriction admission, which sees the object: a create has no name yet.
 */
const grants: Readonly<Record<string, Readonly<Record<string, readonly Grant[]>>>> = {
  '': {
    nodes: [
      { verbs: readVerbs, when: 'named-like-node' },
      { verbs: ['create', ...editVerbs], when: 'always' },
      { verbs: editVerbs, subresource: 'status', when: 'always' },
      // A kubelet asks for this permission of a peer before it sends that peer an image.
      { verbs: ['get'], subresource: 'images', when: 'always' },
    ],
    pods: [
      { verbs: editVerbs, subresource: 'status', when: 'always' },
      { verbs: ['list', 'watch'], when: 'selects-node' },
      { verbs: readVerbs, when: 'linked' },
      { verbs: ['create', 'delete'], when: 'always' },
      { verbs: ['create'], subresource: 'eviction', when: 'always' },
    ],
    // Kubelets read this namespace's annotation on draining traffic.
    namespaces: [{ verbs: ['get'], when: 'is-kube-system' }],
    secrets: [readLinkedInNamespace],
    configmaps: [readLinkedInNamespace, { verbs: ['get'], when: 'is-image-catalog' }],
    serviceaccounts: [getLinked, { verbs: ['create'], subresource: 'token', when: 'linked' }],
    persistentvolumeclaims: [getLinked, { verbs: editVerbs, subresource: 'status', when: 'linked' }],
    persistentvolumes: [getLinked],
  },
  'coordination.k8s.io': {
    leases: [
      { verbs: itemVerbs, subresource: '*', namespace: nodeLeaseNamespace, when: 'named-like-node' },
      { verbs: ['create'], subresource: '*', namespace: nodeLeaseNamespace, when: 'always' },
    ],
  },
  'resource.k8s.io': {
    resourceclaims: [getLinked],
    resourceslices: [
      { verbs: ['create'], when: 'always' },
      { verbs: collectionVerbs, when: 'selects-node' },
      { verbs: ['get', ...editVerbs, 'delete'], when: 'linked' },
    ],
  },
  'storage.k8s.io': {
    volumeattachments: [getLinked],
    csinodes: [
      { verbs: itemVerbs, when: 'named-like-node' },
      { verbs: ['create'], when: 'always' },
    ],
  },
};

export const nodeGrants: ReadonlyMap<string, ReadonlyMap<string, readonly Grant[]>> = new Map(
  Object.entries(grants).map(([group, resources]) => [group, new Map(Object.entries(resources))]),
);
