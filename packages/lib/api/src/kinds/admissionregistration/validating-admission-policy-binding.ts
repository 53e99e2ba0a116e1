import { duplicate, type FieldError, invalid, notSupported, required } from '../../errors/field-error.js';
import type { ValidatingAdmissionPolicyBinding } from '../../generated/types.js';
import { repeated } from '../../validation/repeated.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { defaultMatchResources } from './match-rules.js';
import { bindingColumns, validateBindingSpec } from './policy-binding.js';
import { warnOfReservedName } from './reserved-name.js';

const actions = ['Audit', 'Deny', 'Warn'];

export const validatingAdmissionPolicyBindings = define<ValidatingAdmissionPolicyBinding>({
  ...resourceTypes.validatingAdmissionPolicyBindings,
  categories: ['api-extensions'],
  generation: true,
  allowUnconditionalUpdate: false,
  plainFinalizers: true,
  warnings: warnOfReservedName,
  columns: bindingColumns,

  defaults: ({ spec }) => defaultMatchResources(spec?.matchResources),

  validate: ({ spec = {} }) => [
    ...validateBindingSpec(spec),
    ...validateActions(spec.validationActions ?? [], 'spec.validationActions'),
  ],
});

function validateActions(wanted: readonly string[], field: string): FieldError[] {
  const repeats = repeated(wanted);
  const errors = wanted.flatMap((action, index) => [
    ...(actions.includes(action) ? [] : [notSupported(`${field}[${index}]`, action, actions)]),
    ...(repeats.has(index) ? [duplicate(`${field}[${index}]`, action)] : []),
  ]);
  if (wanted.includes('Deny') && wanted.includes('Warn')) {
    const why =
      'must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)';
    errors.push(invalid(field, wanted, why));
  }
  return wanted.length > 0 ? errors : [...errors, required(field, 'at least one validation action is required')];
}
