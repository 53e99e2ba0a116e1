import {
  type CertificateSigningRequest,
  type Draft,
  equalJson,
  type PersistentVolumeClaim,
  type ResourceSlice,
} from '@flotilla/api';
import { nodeLeaseNamespace } from '@flotilla/api/internal/nodes.js';
import { nodeUserPrefix } from '../../../requests/user-info.js';
import type { AdmissionRequest } from '../../admission.js';
import { parseSpecRequest } from '../certificates/pkcs10.js';
import { admissionDenied } from '../rejection.js';

/** A kubelet may update only the PVC status fields that report volume expansion. */
export function checkClaim(request: AdmissionRequest, node: string): void {
  if (request.subresource !== 'status') throw admissionDenied(request, 'may only update PVC status');
  if (request.operation !== 'UPDATE') throw admissionDenied(request, `unexpected operation "${request.operation}"`);
  if (equalJson(fixed(request.object), fixed(request.old))) return;
  throw admissionDenied(
    request,
    `node ${JSON.stringify(node)} is not allowed to update fields other than status.capacity and status.conditions`,
  );
}

function fixed(object: AdmissionRequest['object'] | AdmissionRequest['old']): object {
  // The cast is safe, because this is called only for PVCs.
  const { metadata, status, ...rest } = object as Draft<PersistentVolumeClaim>;
  const { resourceVersion: _version, managedFields: _owners, ...meta } = metadata ?? {};
  const { capacity: _1, conditions: _2, allocatedResources: _3, allocatedResourceStatuses: _4, ...told } = status ?? {};
  return { ...rest, metadata: meta, status: told };
}

export function checkLease(request: AdmissionRequest, node: string): void {
  if (request.namespace !== nodeLeaseNamespace) {
    throw admissionDenied(request, `can only access leases in the "${nodeLeaseNamespace}" system namespace`);
  }
  if (nameOf(request) !== node)
    throw admissionDenied(request, 'can only access node lease with the same name as the requesting node');
}

export function checkCsiNode(request: AdmissionRequest, node: string): void {
  if (nameOf(request) !== node)
    throw admissionDenied(request, 'can only access CSINode with the same name as the requesting node');
}

/**
 * Checks creates and deletes. The Node authorizer covers updates, but sees neither a new object nor
 * the items of a `deletecollection`.
 */
export function checkResourceSlice(request: AdmissionRequest, node: string): void {
  const { operation, object, old } = request;
  if (operation === 'UPDATE') return;
  // The cast is safe, because this check runs only for ResourceSlice requests.
  const slice = (operation === 'CREATE' ? object : old) as Draft<ResourceSlice> | undefined;
  if (slice?.spec?.nodeName === node) return;
  throw admissionDenied(
    request,
    `can only ${operation.toLowerCase()} ResourceSlice with the same NodeName as the requesting node`,
  );
}

const kubeletSigners = ['kubernetes.io/kubelet-serving', 'kubernetes.io/kube-apiserver-client-kubelet'];

/** A node requests kubelet certificates only in its own name. */
export async function checkSigningRequest(request: AdmissionRequest, node: string): Promise<void> {
  if (request.operation !== 'CREATE') return;
  // The cast is safe, because this check runs only for CertificateSigningRequests.
  const { spec } = request.object as Draft<CertificateSigningRequest>;
  if (!kubeletSigners.includes(spec?.signerName ?? '')) return;
  let commonNames: readonly string[];
  try {
    ({ commonNames } = await parseSpecRequest(spec?.request ?? ''));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw admissionDenied(request, `unable to parse csr: ${error.message}`);
  }
  const own = `${nodeUserPrefix}${node}`;
  if (!equalJson(commonNames, [own])) throw admissionDenied(request, `can only create a node CSR with CN=${own}`);
}

function nameOf({ name, object, old }: AdmissionRequest): string {
  return name || (object?.metadata?.name ?? old?.metadata.name ?? '');
}
