import { randomUUID } from 'node:crypto';
import {
  type Definition,
  groupVersionKindText,
  isRecord,
  parseApiVersion,
  parseJson,
  type StatusDetails,
  StatusError,
} from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import type { AdmissionRequest } from '../admission.js';
import { reviewRequest, type VersionedObjects, versionedObjects } from '../matching/review-request.js';

const versions: readonly string[] = ['v1', 'v1beta1'];

/** An `admission.k8s.io` AdmissionReview to send to a webhook. */
export interface Review {
  readonly apiVersion: string;
  readonly kind: 'AdmissionReview';
  readonly request: VersionedObjects & { readonly uid: string };
}

/** @returns undefined if the webhook accepts no supported AdmissionReview version */
export async function createReview(
  request: AdmissionRequest,
  shown: Definition,
  accepted: readonly string[],
): Promise<Review | undefined> {
  const version = accepted.find((candidate) => versions.includes(candidate));
  if (version === undefined) return undefined;
  return {
    kind: 'AdmissionReview',
    apiVersion: `admission.k8s.io/${version}`,
    request: { uid: randomUUID(), ...reviewRequest(request, shown), ...(await versionedObjects(request, shown)) },
  };
}

/** A webhook's validated AdmissionResponse. */
export interface AdmissionResponse {
  readonly allowed: boolean;
  readonly status: Rejection | undefined;
  /** The operations of a JSON Patch. Empty in a denial. */
  readonly patch: readonly unknown[];
  /** The object that was sent. `patch` applies to it, because another conversion may order lists differently. */
  readonly reviewed: VersionedObjects['object'];
  readonly warnings: readonly string[];
  readonly auditAnnotations: Readonly<Record<string, string>>;
}

/** The parts of a Status that reach the client. */
interface Rejection {
  readonly code: number;
  readonly reason: string;
  readonly message: string;
  readonly details: StatusDetails | undefined;
}

/** @throws TypeError if the response is invalid */
export function readAdmissionResponse(review: Review, answer: unknown, mutating: boolean): AdmissionResponse {
  const { apiVersion, kind, response: sent } = isRecord(answer) ? answer : {};
  if (!isRecord(sent)) throw new TypeError('webhook response was absent');
  const response = withoutNulls(sent);

  const exact = review.apiVersion.endsWith('/v1');
  if (exact && response['uid'] !== review.request.uid) {
    throw new TypeError(
      `expected response.uid=${JSON.stringify(review.request.uid)}, got ${JSON.stringify(response['uid'] ?? '')}`,
    );
  }
  if (exact && (apiVersion !== review.apiVersion || kind !== review.kind)) {
    throw new TypeError(
      `expected webhook response of ${gvkText(review.apiVersion, review.kind)}, got ${gvkText(apiVersion, kind)}`,
    );
  }

  const { allowed = false, status, warnings, auditAnnotations } = response;
  if (typeof allowed !== 'boolean') throw new TypeError('response.allowed must be a boolean');
  const patch = readPatch(response, mutating, exact);
  return {
    allowed,
    status: isRecord(status) ? readRejection(status) : undefined,
    // Decode the patch only if the request is allowed, so that an invalid patch cannot turn a denial into an
    // ignorable call failure.
    patch: allowed && patch !== undefined ? decodePatch(patch) : [],
    reviewed: review.request.object,
    warnings: Array.isArray(warnings) ? warnings.filter((warning) => typeof warning === 'string' && warning !== '') : [],
    auditAnnotations: isRecord(auditAnnotations)
      ? Object.fromEntries(Object.entries(auditAnnotations).map(([key, value]) => [key, String(value ?? '')]))
      : {},
  };
}

/** Removes null fields. Many JSON serializers write null for an unset field, and Kubernetes treats it as absent. */
function withoutNulls(record: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(record).filter(([, value]) => value !== null));
}

function readRejection({ code, reason, message, details }: Readonly<Record<string, unknown>>): Rejection {
  return {
    code: typeof code === 'number' ? code : 0,
    reason: typeof reason === 'string' ? reason : '',
    message: typeof message === 'string' ? message : '',
    details: isRecord(details) ? withoutNulls(details) : undefined,
  };
}

interface EncodedPatch {
  readonly type: unknown;
  readonly bytes: Buffer;
}

function readPatch(response: Readonly<Record<string, unknown>>, mutating: boolean, exact: boolean): EncodedPatch | undefined {
  const { patch = '', patchType } = response;
  const bytes = patchBytes(patch);
  const given = typeof patch === 'string' ? patch !== '' : bytes.length > 0;
  if (!mutating) {
    if (exact && given) throw new TypeError('validating webhook may not return response.patch');
    if (exact && patchType !== undefined) throw new TypeError('validating webhook may not return response.patchType');
    return undefined;
  }
  if (exact && given && patchType === undefined)
    throw new TypeError('webhook returned response.patch but not response.patchType');
  if (exact && !given && patchType !== undefined)
    throw new TypeError('webhook returned response.patchType but not response.patch');
  if (!given) return undefined;
  if (exact && patchType === '') throw new TypeError('webhook returned invalid response.patchType of ""');
  return { type: exact ? patchType : 'JSONPatch', bytes };
}

/** Go also decodes bytes from an array of numbers, which webhooks built with kube-rs send. */
function patchBytes(patch: unknown): Buffer {
  if (typeof patch === 'string') return Buffer.from(patch, 'base64');
  if (Array.isArray(patch) && patch.every((byte) => Number.isInteger(byte) && byte >= 0 && byte <= 255))
    return Buffer.from(patch);
  throw new TypeError('response.patch must be a base64 string or an array of bytes');
}

/** @throws UnsupportedPatchError */
function decodePatch({ type, bytes }: EncodedPatch): readonly unknown[] {
  const undecodable = (why: string) => new UnsupportedPatchError(`received undecodable patch in webhook response: ${why}`);
  let operations: unknown;
  try {
    // Treat null as an empty patch, because Go webhooks encode an empty list of operations that way.
    operations = parseJson(bytes.toString('utf8')) ?? [];
  } catch (error) {
    throw undecodable(errorMessage(error));
  }
  if (!Array.isArray(operations) || !operations.every(isRecord)) throw undecodable('want an array of operations');
  if (operations.length > 0 && type !== 'JSONPatch')
    throw new UnsupportedPatchError(`unsupported patch type ${JSON.stringify(type)}`);
  return operations;
}

/** A patch that is permitted in the response, but cannot be decoded or has an unknown type. */
export class UnsupportedPatchError extends Error {}

function gvkText(apiVersion: unknown, kind: unknown): string {
  return groupVersionKindText({ ...parseApiVersion(String(apiVersion ?? '')), kind: String(kind ?? '') });
}

/**
 * Returns the error that the client gets when a webhook denies its request.
 * Kubernetes passes on a code above 599, which HTTP does not define.
 */
export function rejection(name: string, status: Rejection | undefined): StatusError {
  const deniedBy = `admission webhook ${JSON.stringify(name)} denied the request`;
  const { code, message, reason, details } = status ?? { code: 0, message: '', reason: '', details: undefined };
  const why = message !== '' ? `: ${message}` : reason !== '' ? `: ${reason}` : ' without explanation';
  // Replace a code outside 400-599 with 400: a denial must be an error, and Node.js cannot send a status above 599 over HTTP/2.
  const isFailure = Number.isInteger(code) && code >= 400 && code <= 599;
  return new StatusError(isFailure ? code : 400, reason, deniedBy + why, details);
}
