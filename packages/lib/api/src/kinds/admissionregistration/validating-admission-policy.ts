import { ageColumn, countColumn, nameColumn } from '../../columns/column.js';
import { metadataParts } from '../../definition.js';
import type { ValidatingAdmissionPolicy } from '../../generated/types.js';
import { validateConditions } from '../../validation/conditions.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { defaultPolicy, paramKindColumn } from './policy-spec.js';
import { validatePolicy, validatePolicyStatus } from './policy-validation.js';
import { warnOfReservedName } from './reserved-name.js';

export const validatingAdmissionPolicies = define<ValidatingAdmissionPolicy>({
  ...resourceTypes.validatingAdmissionPolicies,
  categories: ['api-extensions'],
  generation: true,
  allowUnconditionalUpdate: false,
  plainFinalizers: true,
  warnings: warnOfReservedName,
  subresources: [statusOf(resourceTypes.validatingAdmissionPolicies)],
  statusKeeps: metadataParts,
  columns: [
    nameColumn,
    countColumn('Validations', 'The number of validations.', ({ spec }) => (spec.validations ?? []).length),
    paramKindColumn,
    ageColumn,
  ],

  defaults: defaultPolicy,

  validate: validatePolicy,
  validateStrictly: ({ status }) => validateConditions(status?.conditions, 'status.conditions'),
  validateStatusUpdate: validatePolicyStatus,
});
