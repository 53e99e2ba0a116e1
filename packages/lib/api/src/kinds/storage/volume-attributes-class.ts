import { ageColumn, nameColumn, textColumn } from '../../columns/column.js';
import type { VolumeAttributesClass } from '../../generated/types.js';
import { mapKeys } from '../../validation/collection-rules.js';
import { fields, validator } from '../../validation/rules.js';
import { onChange } from '../../validation/update-rules.js';
import { forbid, nonEmpty } from '../../validation/value-rules.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { classParameters } from './parameters.js';
import { provisionerName } from './provisioner.js';

export const volumeAttributesClasses = define<VolumeAttributesClass>({
  ...resourceTypes.volumeAttributesClasses,
  shortNames: ['vac'],
  returnsDeleted: true,
  columns: [
    nameColumn,
    textColumn('DriverName', 'The CSI driver that the parameters apply to.', ({ driverName }) => driverName),
    ageColumn,
  ],

  validate: validator(
    fields({
      driverName: provisionerName,
      parameters: [classParameters, mapKeys(nonEmpty('must contain at least one key/value pair'))],
    }),
  ),
  validateUpdate: validator(
    fields({
      driverName: onChange(forbid('updates to driverName are forbidden.')),
      parameters: onChange(forbid('updates to parameters are forbidden.')),
    }),
  ),
});
