import { ageColumn, nameColumn } from '../../columns/column.js';
import type { DeviceClass } from '../../generated/types.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { validateItems } from './collections.js';
import { validateConfiguration } from './device-configuration.js';
import { validateSelectors } from './device-selectors.js';
import { configurationsMax } from './limits.js';

export const deviceClasses = define<DeviceClass>({
  ...resourceTypes.deviceClasses,
  returnsDeleted: true,
  generation: true,
  columns: [nameColumn, ageColumn],

  /** The DRAExtendedResource feature gate is disabled in Kubernetes 1.34. */
  defaults(draft) {
    delete draft.spec?.extendedResourceName;
  },

  validate: ({ spec = {} }) => [
    ...validateSelectors(spec.selectors, 'spec.selectors'),
    ...validateItems(spec.config ?? [], 'spec.config', configurationsMax, validateConfiguration),
  ],
});
