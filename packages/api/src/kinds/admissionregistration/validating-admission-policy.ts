import { ageColumn, countColumn, nameColumn, textColumn } from '../../columns/column.js';
import { metadataParts } from '../../definition.js';
import type { ValidatingAdmissionPolicy } from '../../generated/types.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { defaultMatchResources } from './match-rules.js';
import { validatePolicy, validatePolicyStatus } from './policy-validation.js';

export const validatingAdmissionPolicies = define<ValidatingAdmissionPolicy>({
  ...resourceTypes.validatingAdmissionPolicies,
  categories: ['api-extensions'],
  generation: true,
  allowUnconditionalUpdate: false,
  subresources: [statusOf(resourceTypes.validatingAdmissionPolicies)],
  statusKeeps: metadataParts,
  columns: [
    nameColumn,
    countColumn('Validations', 'The number of validations.', ({ spec }) => (spec.validations ?? []).length),
    textColumn('ParamKind', 'The kind of the objects that parametrize it.', ({ spec: { paramKind } }) =>
      paramKind === undefined ? '<unset>' : `${paramKind.apiVersion ?? ''}/${paramKind.kind ?? ''}`,
    ),
    ageColumn,
  ],

  defaults(draft) {
    draft.spec ??= {};
    draft.spec.failurePolicy ??= 'Fail';
    defaultMatchResources(draft.spec.matchConstraints);
  },

  validate: validatePolicy,
  validateStatusUpdate: validatePolicyStatus,
});
