import { statusErrors, strictErrors } from '@flotilla/api';
import { lenientValidation } from '../../../legacy-behaviors.js';
import type { AdmissionPlugin } from '../../admission.js';
import { allowsLegacy } from '../../allows-legacy.js';

/**
 * Enforces `Definition.validateStrictly`. It is a plugin because it depends on the cluster's legacy behaviors.
 * A terminating object is exempt, so that no new rule blocks its finalizers. Always enabled.
 */
export function strictValidation(): AdmissionPlugin {
  return {
    name: 'StrictValidation',
    handles: ({ definition, kind, old }) =>
      definition.validateStrictly !== undefined && kind === undefined && old?.metadata.deletionTimestamp === undefined,

    async validate(request, reads) {
      const { definition, object, old, name, notes } = request;
      // The status of a CRD has no strict rules, and its schemas may be large.
      if (request.subresource === 'status' && definition.group === 'apiextensions.k8s.io') return;
      const errors = object === undefined ? [] : strictErrors(definition, object, old);
      if (errors.length === 0) return;
      if (!(await allowsLegacy(request, reads, lenientValidation))) throw statusErrors.invalid(definition, name, errors);
      for (const { field, message } of errors) notes?.warn(`${field}: ${message}`);
    },
  };
}
