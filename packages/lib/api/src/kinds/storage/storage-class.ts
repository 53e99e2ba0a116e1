import { ageColumn, textColumn } from '../../columns/column.js';
import { markedNameColumn } from '../../columns/default-mark.js';
import type { StorageClass } from '../../generated/types.js';
import { fields, unlessEmpty, validator } from '../../validation/rules.js';
import { unchanged } from '../../validation/update-rules.js';
import { among } from '../../validation/value-rules.js';
import { warnOfLabel } from '../../warnings/deprecated-labels.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { classParameters } from './parameters.js';
import { provisionerName } from './provisioner.js';
import { validateTopologies } from './topologies.js';

const defaultAnnotations = ['storageclass.kubernetes.io/is-default-class', 'storageclass.beta.kubernetes.io/is-default-class'];

export const storageClasses = define<StorageClass>({
  ...resourceTypes.storageClasses,
  shortNames: ['sc'],
  returnsDeleted: true,
  columns: [
    markedNameColumn(defaultAnnotations),
    textColumn('Provisioner', 'The provisioner.', ({ provisioner }) => provisioner),
    textColumn('ReclaimPolicy', 'The reclaim policy.', ({ reclaimPolicy }) => reclaimPolicy ?? 'Delete'),
    textColumn('VolumeBindingMode', 'When claims are bound.', ({ volumeBindingMode }) => volumeBindingMode ?? 'Immediate'),
    textColumn('AllowVolumeExpansion', 'Whether volumes can grow.', ({ allowVolumeExpansion }) => allowVolumeExpansion ?? false),
    ageColumn,
  ],

  defaults(draft) {
    draft.reclaimPolicy ??= 'Delete';
    draft.volumeBindingMode ??= 'Immediate';
  },

  validate: validator(
    fields({
      provisioner: provisionerName,
      parameters: classParameters,
      reclaimPolicy: unlessEmpty(among('Delete', 'Retain')),
      volumeBindingMode: among('Immediate', 'WaitForFirstConsumer'),
      allowedTopologies: validateTopologies,
    }),
  ),
  validateUpdate: validator(
    fields({ parameters: unchanged(), provisioner: unchanged(), reclaimPolicy: unchanged(), volumeBindingMode: unchanged() }),
  ),

  warnings: ({ allowedTopologies = [] }) =>
    allowedTopologies.flatMap(({ matchLabelExpressions = [] }, index) =>
      matchLabelExpressions.flatMap(({ key = '' }, i) =>
        warnOfLabel(key, (message) => `allowedTopologies[${index}].matchLabelExpressions[${i}].key: ${message}`),
      ),
    ),
});
