import { createdAtColumn, nameColumn } from '../../columns/column.js';
import { type FieldError, invalid } from '../../errors/field-error.js';
import type { CSIStorageCapacity } from '../../generated/types.js';
import { problemsOf } from '../../validation/check.js';
import { validateLabelSelector } from '../../validation/label-selector.js';
import { dns1123SubdomainProblems } from '../../validation/names.js';
import { immutable } from '../../validation/object-meta.js';
import { compareQuantities } from '../../values/quantity.js';
import { warnOfLabel } from '../../warnings/deprecated-labels.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';

export const csiStorageCapacities = define<CSIStorageCapacity>({
  ...resourceTypes.csiStorageCapacities,
  allowUnconditionalUpdate: false,
  columns: [nameColumn, createdAtColumn],

  validate: ({ nodeTopology, storageClassName = '', capacity }) => [
    ...validateLabelSelector(nodeTopology, 'nodeTopology'),
    ...problemsOf('storageClassName', storageClassName, dns1123SubdomainProblems(storageClassName)),
    ...notNegative('capacity', capacity),
  ],

  warnings: ({ nodeTopology }) => [
    ...(nodeTopology?.matchExpressions ?? []).flatMap(({ key = '' }, index) =>
      warnOfLabel(key, (message) => `nodeTopology.matchExpressions[${index}].key: ${key} is ${message}`),
    ),
    ...Object.keys(nodeTopology?.matchLabels ?? {}).flatMap((key) =>
      warnOfLabel(key, (message) => `nodeTopology.matchLabels.${key}: ${message}`),
    ),
  ],

  validateUpdate: (draft, old) =>
    (['nodeTopology', 'storageClassName'] as const).flatMap((name) => immutable(name, draft[name], old[name])),
});

function notNegative(field: string, amount: string | undefined): FieldError[] {
  const negative = amount !== undefined && compareQuantities(amount, 0) < 0;
  return negative ? [invalid(field, amount, 'must be greater than or equal to 0')] : [];
}
