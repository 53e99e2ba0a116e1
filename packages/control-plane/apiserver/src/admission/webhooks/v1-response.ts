// What a response in `admission.k8s.io/v1` must fulfill, and one in `v1beta1` need not.
import { groupVersionKindText, parseApiVersion } from '@flotilla/api';

/** What identifies an AdmissionReview. The UID is that of its request, or of its response. */
interface Identity {
  readonly apiVersion?: unknown;
  readonly kind?: unknown;
  readonly uid: unknown;
}

/** @throws TypeError unless the webhook has repeated the identity of the review that it was sent */
export function requireEcho(sent: Identity, received: Identity): void {
  if (received.uid !== sent.uid) {
    throw new TypeError(`expected response.uid=${JSON.stringify(sent.uid)}, got ${JSON.stringify(received.uid ?? '')}`);
  }
  if (received.apiVersion !== sent.apiVersion || received.kind !== sent.kind) {
    throw new TypeError(`expected webhook response of ${typeText(sent)}, got ${typeText(received)}`);
  }
}

/** @throws TypeError unless `patch` and `patchType` are both absent, or are both set by a mutating webhook */
export function requirePatchFields(mutating: boolean, hasPatch: boolean, patchType: unknown): void {
  const hasType = patchType !== undefined;
  if (!hasPatch && !hasType) return;

  const [present, other] = hasPatch ? ['patch', 'patchType'] : ['patchType', 'patch'];
  if (!mutating) throw new TypeError(`validating webhook may not return response.${present}`);
  if (hasPatch !== hasType) throw new TypeError(`webhook returned response.${present} but not response.${other}`);
  if (patchType === '') throw new TypeError('webhook returned invalid response.patchType of ""');
}

function typeText({ apiVersion, kind }: Identity): string {
  return groupVersionKindText({ ...parseApiVersion(String(apiVersion ?? '')), kind: String(kind ?? '') });
}
