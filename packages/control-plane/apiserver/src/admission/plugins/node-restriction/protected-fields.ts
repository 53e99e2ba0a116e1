import {
  composeFileNames,
  type Draft,
  equalJson,
  isFileClaim,
  mayKubeletSetLabel,
  type Node,
  type PersistentVolumeClaim,
  type Pod,
} from '@flotilla/api';
import type { AdmissionRequest } from '../../admission.ts';
import type { KubeletWrite } from './kubelet-write.ts';

/** A part of an object that a kubelet must leave as it is stored. */
interface ProtectedField<T = unknown> {
  read(object: Draft<T>): unknown;
  readonly mayBeCleared?: boolean;
  /** Completes the sentence `node "NAME" …`. */
  readonly refusal: string;
}

const selectedNode = 'volume.kubernetes.io/selected-node';

/** A node may read the ConfigMap in its `configSource`, so it must not choose one. */
const configSource = { read: (node: Draft<Node>) => node.spec?.configSource, mayBeCleared: true };

const ofNewNode: readonly ProtectedField<Node>[] = [
  { ...configSource, refusal: 'is not allowed to create pods with a non-nil configSource' },
];

const ofNode: readonly ProtectedField<Node>[] = [
  { ...configSource, refusal: 'is not allowed to update configSource to a new non-nil configSource' },
  { read: (node) => node.spec?.taints ?? [], refusal: 'is not allowed to modify taints' },
  { read: (node) => node.metadata?.ownerReferences ?? [], refusal: 'is not allowed to modify ownerReferences' },
];

/** Labels put a pod behind a Service, and the claims in a pod's status become readable by its node. */
const ofPod: readonly ProtectedField<Pod>[] = [
  { read: (pod) => pod.metadata?.labels ?? {}, refusal: 'cannot update labels through pod status' },
  { read: (pod) => pod.status?.resourceClaimStatuses ?? [], refusal: 'cannot update resource claim statues' },
  { read: (pod) => pod.status?.extendedResourceClaimStatus, refusal: 'cannot update extended resource claim status' },
];

const ofClaim: readonly ProtectedField<PersistentVolumeClaim>[] = [
  { read: withoutExpansionStatus, refusal: 'is not allowed to update fields other than status.capacity and status.conditions' },
];

const protectedFields: Partial<Record<KubeletWrite['type'], readonly ProtectedField[]>> = {
  'node-registration': ofNewNode,
  'node-update': ofNode,
  'pod-status': ofPod,
  'claim-status': ofClaim,
};

/** Describes the first change that a kubelet may not make even to its own node's objects. */
export function protectedFieldProblem({ type }: KubeletWrite, request: AdmissionRequest, node: string): string | undefined {
  const kubelet = `node ${JSON.stringify(node)}`;
  const object = type === 'claim-status' ? withoutFileReport(request, node) : request.object;
  for (const { read, mayBeCleared, refusal } of protectedFields[type] ?? []) {
    const wanted = read(object ?? {});
    if (wanted === undefined && mayBeCleared) continue;
    if (!equalJson(wanted, read(request.old ?? {}))) return `${kubelet} ${refusal}`;
  }

  if (type !== 'node-registration' && type !== 'node-update') return undefined;
  const labels = changedProtectedLabels(request);
  if (labels.length === 0) return undefined;
  const refusal = type === 'node-update' ? 'is not allowed to modify' : `${kubelet} is not allowed to set the following`;
  return `${refusal} labels: ${labels.join(', ')}`;
}

/** A kubelet reports that a mounted file was written, and may thereby give the file's claim its own node, if it has none. */
function withoutFileReport({ object, old }: AdmissionRequest, node: string): AdmissionRequest['object'] {
  if (object === undefined || old === undefined || !isFileClaim(old)) return object;

  const stored = old.metadata.annotations ?? {};
  const annotations = { ...object.metadata?.annotations };
  const { writtenAnnotation } = composeFileNames;
  if (stored[writtenAnnotation] === undefined) delete annotations[writtenAnnotation];
  else annotations[writtenAnnotation] = stored[writtenAnnotation];
  if (stored[selectedNode] === undefined && annotations[selectedNode] === node) delete annotations[selectedNode];
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Administrators use these labels of a Node to decide which pods it gets. */
function changedProtectedLabels({ object, old }: AdmissionRequest): readonly string[] {
  const wanted = object?.metadata?.labels ?? {};
  const stored = old?.metadata.labels ?? {};
  return Object.keys({ ...stored, ...wanted })
    .filter((label) => wanted[label] !== stored[label] && !mayKubeletSetLabel(label))
    .sort();
}

/** All of a claim but the fields in which a kubelet reports a volume's expansion, and those that every write changes. */
function withoutExpansionStatus(claim: Draft<PersistentVolumeClaim>): object {
  return {
    ...claim,
    metadata: { ...claim.metadata, resourceVersion: undefined, managedFields: undefined },
    status: {
      ...claim.status,
      capacity: undefined,
      conditions: undefined,
      allocatedResources: undefined,
      allocatedResourceStatuses: undefined,
    },
  };
}
