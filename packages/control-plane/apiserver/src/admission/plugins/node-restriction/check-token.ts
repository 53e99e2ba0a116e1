import { type Pod, statusErrors } from '@flotilla/api';
import type { Authorizer } from '../../../auth/authorizers/authorizer.js';
import type { AdmissionReads, AdmissionRequest } from '../../admission.js';
import { admissionDenied } from '../rejection.js';
import { checkAudience } from './token-audience.js';

const pods = { group: '', plural: 'pods' } as const;

interface BoundToken {
  readonly spec?: {
    readonly audiences?: readonly string[] | null;
    readonly boundObjectRef?: {
      readonly apiVersion?: string;
      readonly kind?: string;
      readonly name?: string;
      readonly uid?: string;
    } | null;
  };
}

/** A kubelet may request only tokens that are bound to a pod on its node. */
export async function checkToken(
  request: AdmissionRequest,
  node: string,
  reads: AdmissionReads,
  authorizer: Authorizer,
): Promise<void> {
  if (request.operation !== 'CREATE' || request.subresource !== 'token') return;
  // The cast is safe, because the body of the `token` subresource is a TokenRequest.
  const spec = (request.object as BoundToken | undefined)?.spec;
  const { apiVersion, kind, name = '', uid = '' } = spec?.boundObjectRef ?? {};
  if (apiVersion !== 'v1' || kind !== 'Pod' || name === '') {
    throw admissionDenied(request, 'node requested token not bound to a pod');
  }
  if (uid === '') throw admissionDenied(request, 'node requested token with a pod binding without a uid');
  const found = (await reads.cached(pods)).get(request.namespace, name) ?? (await reads.live(pods, request.namespace, name));
  if (found === undefined) throw statusErrors.notFound({ group: '', resource: 'pods' }, name);
  if (found.metadata.uid !== uid) {
    const why = 'The object might have been deleted and then recreated';
    throw admissionDenied(request, `the UID in the bound object reference (${uid}) does not match the UID in record. ${why}`);
  }
  const pod = found as Pod; // The cast is safe, because the object was read from `pods`.
  if (pod.spec.nodeName !== node)
    throw admissionDenied(request, 'node requested token bound to a pod scheduled on a different node');
  await checkAudience(request, { pod, audiences: spec?.audiences ?? [], reads, authorizer });
}
