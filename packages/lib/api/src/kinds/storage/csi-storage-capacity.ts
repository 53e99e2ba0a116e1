import { createdAtColumn, nameColumn } from '../../columns/column.js';
import type { CSIStorageCapacity } from '../../generated/types.js';
import { validateLabelSelector } from '../../validation/label-selector.js';
import { dns1123SubdomainProblems } from '../../validation/names.js';
import { fields, optional, validator } from '../../validation/rules.js';
import { unchanged } from '../../validation/update-rules.js';
import { format, textThat } from '../../validation/value-rules.js';
import { compareQuantities } from '../../values/quantity.js';
import { warnOfLabel } from '../../warnings/deprecated-labels.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';

export const csiStorageCapacities = define<CSIStorageCapacity>({
  ...resourceTypes.csiStorageCapacities,
  allowUnconditionalUpdate: false,
  columns: [nameColumn, createdAtColumn],

  validate: validator(
    fields({
      nodeTopology: validateLabelSelector,
      storageClassName: format(dns1123SubdomainProblems),
      capacity: optional(textThat((amount) => compareQuantities(amount, 0) >= 0, 'must be greater than or equal to 0')),
    }),
  ),
  validateUpdate: validator(fields({ nodeTopology: unchanged(), storageClassName: unchanged() })),

  warnings: ({ nodeTopology }) => [
    ...(nodeTopology?.matchExpressions ?? []).flatMap(({ key = '' }, index) =>
      warnOfLabel(key, (message) => `nodeTopology.matchExpressions[${index}].key: ${key} is ${message}`),
    ),
    ...Object.keys(nodeTopology?.matchLabels ?? {}).flatMap((key) =>
      warnOfLabel(key, (message) => `nodeTopology.matchLabels.${key}: ${message}`),
    ),
  ],
});
