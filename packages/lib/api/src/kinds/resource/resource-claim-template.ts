import { ageColumn, nameColumn } from '../../columns/column.js';
import type { ResourceClaimTemplate } from '../../generated/types.js';
import { immutableMessage, validateAnnotations, validateLabels } from '../../validation/object-meta.js';
import { fields, validator } from '../../validation/rules.js';
import { onChange } from '../../validation/update-rules.js';
import { rejectAs } from '../../validation/value-rules.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { claimAsGoStruct, claimSpec, defaultDeviceClaim } from './device-claim.js';

/** Kubernetes allows only labels and annotations in `spec.metadata`. No claim is created from a template here. */
export const resourceClaimTemplates = define<ResourceClaimTemplate>({
  ...resourceTypes.resourceClaimTemplates,
  returnsDeleted: true,
  columns: [nameColumn, ageColumn],

  defaults(draft) {
    draft.spec ??= {};
    draft.spec.metadata ??= {};
    defaultDeviceClaim(draft.spec.spec?.devices ?? {});
  },

  validate: validator(
    fields({ spec: fields({ metadata: fields({ annotations: validateAnnotations, labels: validateLabels }), spec: claimSpec }) }),
  ),
  validateUpdate: validator(
    fields({
      spec: onChange(
        rejectAs((template) => ({ ...template?.metadata, Spec: claimAsGoStruct(template?.spec) }), immutableMessage),
      ),
    }),
  ),
});
