import { cidrAmbiguity, type FieldError, invalid, statusErrors } from '@flotilla/api';
import { ambiguousIps } from '../../../legacy-behaviors.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../admission.js';
import { allowsLegacy } from '../../allows-legacy.js';
import { addressFields, visitStringsAtPath } from './address-fields.js';

const errorsMax = 1_000;
const rangesAnnotation = 'service.beta.kubernetes.io/load-balancer-source-ranges';

/**
 * Rejects IPs and CIDRs that programs read differently, such as `010.0.0.1` (KEP-4858). Values that
 * the stored object already has stay valid. Kubernetes does this in validation; here it is a plugin
 * because it depends on the cluster's legacy behaviors.
 * @param enabled the StrictIPCIDRValidation feature gate, which overrides the legacy behavior if set
 */
export function strictAddresses(enabled: boolean | undefined): AdmissionPlugin {
  return {
    name: 'StrictAddresses',
    handles: ({ operation, definition, kind }) =>
      enabled !== false &&
      (operation === 'CREATE' || operation === 'UPDATE') &&
      kind === undefined &&
      addressFields.has(definition.storagePath),

    async validate(request, reads) {
      const errors = [...inFields(request), ...inAnnotation(request)];
      if (errors.length === 0 || (enabled === undefined && (await allowsLegacy(request, reads, ambiguousIps)))) return;
      throw statusErrors.invalid(request.definition, request.object?.metadata?.name ?? '', errors);
    },
  };
}

function inFields({ definition, object, old }: AdmissionRequest): readonly FieldError[] {
  const fields = addressFields.get(definition.storagePath) ?? [];
  const stored = new Set<string>();
  for (const { path } of fields) visitStringsAtPath(old, path, (text) => stored.add(text));
  const errors: FieldError[] = [];
  for (const { path, ambiguity } of fields) {
    visitStringsAtPath(object, path, (text, field) => {
      const problem = stored.has(text) ? undefined : ambiguity(text);
      if (problem !== undefined && errors.length < errorsMax) errors.push(invalid(field(), text, problem));
    });
  }
  return errors;
}

function inAnnotation({ definition, object, old }: AdmissionRequest): readonly FieldError[] {
  const ranges = definition.storagePath === 'services/specs' ? object?.metadata?.annotations?.[rangesAnnotation] : undefined;
  if (ranges === undefined || ranges === old?.metadata.annotations?.[rangesAnnotation]) return [];
  return ranges
    .split(',')
    .flatMap((range) => {
      const problem = cidrAmbiguity(range.trim());
      return problem === undefined ? [] : [invalid(`metadata.annotations[${rangesAnnotation}]`, range.trim(), problem)];
    })
    .slice(0, errorsMax);
}
