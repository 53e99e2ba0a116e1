import { type Draft, equalJson, isMirror, mirrorAnnotation, type Pod, statusErrors } from '@flotilla/api';
import type { AdmissionReads, AdmissionRequest } from '../../admission.js';
import { admissionDenied } from '../rejection.js';
import { apiReferenceOf } from './mirror-references.js';

const pods = { group: '', plural: 'pods' } as const;
const nodes = { group: '', plural: 'nodes' } as const;

export async function checkPod(request: AdmissionRequest, node: string, reads: AdmissionReads): Promise<void> {
  switch (request.subresource) {
    case '':
      return checkObject(request, node, reads);
    case 'status':
      return checkStatus(request, node);
    case 'eviction':
      return checkEviction(request, node, reads);
    default:
      throw admissionDenied(
        request,
        `unexpected pod subresource ${JSON.stringify(request.subresource)}, only 'status' and 'eviction' are allowed`,
      );
  }
}

async function checkObject(request: AdmissionRequest, node: string, reads: AdmissionReads): Promise<void> {
  const { operation, old } = request;
  if (operation === 'CREATE') return checkMirrorPod(request, node, reads);
  const shown = JSON.stringify(node);
  if (operation !== 'DELETE') {
    throw admissionDenied(request, `unexpected operation "${operation}", node ${shown} can only create and delete mirror pods`);
  }
  if (nodeOf(old) !== node) throw admissionDenied(request, `node ${shown} can only delete pods with spec.nodeName set to itself`);
}

/**
 * A kubelet may create only mirror pods that are bound to its node. They must not reference API
 * objects, because the Node authorizer would then grant access to them.
 */
async function checkMirrorPod(request: AdmissionRequest, node: string, reads: AdmissionReads): Promise<void> {
  const pod = request.object as Draft<Pod>; // The cast is safe, because this check runs only for pods.
  const shown = `node ${JSON.stringify(node)}`;
  if (!isMirror(pod)) {
    throw admissionDenied(request, `pod does not have "${mirrorAnnotation}" annotation, ${shown} can only create mirror pods`);
  }
  if (pod.spec?.nodeName !== node)
    throw admissionDenied(request, `${shown} can only create pods with spec.nodeName set to itself`);
  await checkOwner(request, pod, node, reads);
  const reference = apiReferenceOf(pod as Pod); // the cast is safe: missing fields are tolerated
  if (reference !== undefined) throw admissionDenied(request, `${shown} can not create pods that reference ${reference}`);
}

async function checkOwner(request: AdmissionRequest, pod: Draft<Pod>, node: string, reads: AdmissionReads): Promise<void> {
  const shown = `node ${JSON.stringify(node)}`;
  const owners = pod.metadata?.ownerReferences ?? [];
  const [owner] = owners;
  if (owners.length > 1)
    throw admissionDenied(request, `${shown} can only create pods with a single owner reference set to itself`);
  if (owner === undefined || owner.apiVersion !== 'v1' || owner.kind !== 'Node' || owner.name !== node) {
    throw admissionDenied(request, `${shown} can only create pods with an owner reference set to itself`);
  }
  if (owner.controller !== true) {
    throw admissionDenied(request, `${shown} can only create pods with a controller owner reference set to itself`);
  }
  if (owner.blockOwnerDeletion === true) {
    throw admissionDenied(request, `${shown} must not set blockOwnerDeletion on an owner reference`);
  }
  const found = (await reads.cached(nodes)).get('', node) ?? (await reads.live(nodes, '', node));
  if (found === undefined) throw statusErrors.notFound({ group: '', resource: 'nodes' }, node);
  if (found.metadata.uid !== owner.uid) {
    throw admissionDenied(request, `node ${node} UID mismatch: expected ${owner.uid ?? ''} got ${found.metadata.uid ?? ''}`);
  }
}

function checkStatus(request: AdmissionRequest, node: string): void {
  const pod = request.object as Draft<Pod>;
  const old = request.old as Pod; // The cast is safe, because a pod update always has an old object.
  const shown = `node ${JSON.stringify(node)}`;
  if (nodeOf(old) !== node)
    throw admissionDenied(request, `${shown} can only update pod status for pods with spec.nodeName set to itself`);
  if (!equalJson(pod.metadata?.labels ?? {}, old.metadata.labels ?? {})) {
    throw admissionDenied(request, `${shown} cannot update labels through pod status`);
  }
  if (!equalJson(pod.status?.resourceClaimStatuses ?? [], old.status?.resourceClaimStatuses ?? [])) {
    throw admissionDenied(request, `${shown} cannot update resource claim statues`);
  }
  if (!equalJson(pod.status?.extendedResourceClaimStatus, old.status?.extendedResourceClaimStatus)) {
    throw admissionDenied(request, `${shown} cannot update extended resource claim status`);
  }
}

async function checkEviction(request: AdmissionRequest, node: string, reads: AdmissionReads): Promise<void> {
  const { name } = request;
  const found = (await reads.cached(pods)).get(request.namespace, name) ?? (await reads.live(pods, request.namespace, name));
  if (found === undefined) throw statusErrors.notFound({ group: '', resource: 'pods' }, name);
  if (nodeOf(found) !== node) throw admissionDenied(request, `node ${node} can only evict pods with spec.nodeName set to itself`);
}

function nodeOf(pod: object | undefined): string | undefined {
  return (pod as Pod | undefined)?.spec.nodeName; // The cast is safe, because this is called only for pods.
}
