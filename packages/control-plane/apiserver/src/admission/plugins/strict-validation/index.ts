import { type FieldError, statusErrors, strictErrors } from '@flotilla/api';
import { type LegacyBehavior, lenientValidation } from '../../../legacy-behaviors.js';
import type { AdmissionPlugin } from '../../admission.js';
import { allowsLegacy } from '../../allows-legacy.js';
import { portabilityRules } from './portability.js';

/**
 * Enforces `Definition.validateStrictly` and the portability rules. It is a plugin because it depends on the cluster's legacy
 * behaviors. A terminating object is exempt, so that no new rule blocks its finalizers. Always enabled.
 */
export function strictValidation(): AdmissionPlugin {
  return {
    name: 'StrictValidation',
    handles: ({ definition, kind, old, subresource }) =>
      kind === undefined &&
      old?.metadata.deletionTimestamp === undefined &&
      (definition.validateStrictly !== undefined ||
        (subresource === '' && portabilityRules.some((rule) => rule.appliesTo(definition)))),

    async validate(request, reads) {
      const { definition, object, old, name, notes } = request;
      // The status of a CRD has no strict rules, and its schemas may be large.
      if (object === undefined || (request.subresource === 'status' && definition.group === 'apiextensions.k8s.io')) return;

      const found: [LegacyBehavior, readonly FieldError[]][] = [[lenientValidation, strictErrors(definition, object, old)]];
      for (const rule of portabilityRules.filter((candidate) => candidate.appliesTo(definition))) {
        const errors = rule.errors(object, definition);
        // An update may keep a stored error, even at another position of a list.
        const stored = errors.length === 0 || old === undefined ? [] : rule.errors(old, definition);
        const messages = new Set(stored.map(({ message }) => message));
        found.push([rule.behavior, errors.filter(({ message }) => !messages.has(message))]);
      }

      for (const [behavior, errors] of found) {
        if (errors.length === 0) continue;
        if (!(await allowsLegacy(request, reads, behavior))) throw statusErrors.invalid(definition, name, errors);
        for (const { field, message } of errors) notes?.warn(`${field}: ${message}`);
      }
    },
  };
}
