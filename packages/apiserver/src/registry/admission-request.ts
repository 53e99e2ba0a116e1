import type { Definition } from '@flotilla/api';
import type { AdmissionRequest } from '../admission/admission.js';
import type { Target } from '../requests/registry.js';

/** The attributes of an admission request that depend on the verb. */
type Particulars = Pick<AdmissionRequest, 'operation' | 'kind' | 'object' | 'old' | 'dryRun' | 'options'>;

/** Builds an admission request. The user and the target come from the API request. */
export function admissionRequest(
  definition: Definition,
  { subresource = '', namespace = '', name = '', user, signal, notes }: Target & { readonly name?: string | undefined },
  { operation, kind, object, old, dryRun, options }: Particulars,
): AdmissionRequest {
  return { operation, definition, subresource, kind, namespace, name, user, object, old, dryRun, options, signal, notes };
}
