import { ageColumn, nameColumn } from '../../columns/column.js';
import type { DeviceClass, DeviceClassSpec } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { resourceOrigin } from '../../validation/resource-names.js';
import { fields, optional, type Rule, validator } from '../../validation/rules.js';
import { textThat } from '../../validation/value-rules.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { boundedList } from './collections.js';
import { opaqueConfiguration } from './device-configuration.js';
import { deviceSelectors } from './device-selectors.js';
import { configurationsMax } from './limits.js';

const classSpec: Rule<Draft<DeviceClassSpec>> = fields({
  selectors: deviceSelectors,
  config: boundedList(configurationsMax, fields({ opaque: opaqueConfiguration })),
  extendedResourceName: optional(
    textThat((name) => resourceOrigin(name) === 'extended', 'must be a valid extended resource name'),
  ),
});

export const deviceClasses = define<DeviceClass>({
  ...resourceTypes.deviceClasses,
  returnsDeleted: true,
  generation: true,
  columns: [nameColumn, ageColumn],

  validate: validator(fields({ spec: classSpec })),
});
