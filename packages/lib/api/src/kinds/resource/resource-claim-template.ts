import { ageColumn, nameColumn } from '../../columns/column.js';
import { invalid } from '../../errors/field-error.js';
import type { ResourceClaimTemplate } from '../../generated/types.js';
import { equalIgnoringEmptyLists } from '../../json.js';
import { immutableMessage, validateAnnotations, validateLabels } from '../../validation/object-meta.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { claimAsGoStruct, defaultDeviceClaim, validateDeviceClaim } from './device-claim.js';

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

  validate: ({ spec: { metadata = {}, spec = {} } = {} }) => [
    ...validateAnnotations(metadata.annotations, 'spec.metadata.annotations'),
    ...validateLabels(metadata.labels, 'spec.metadata.labels'),
    ...validateDeviceClaim(spec.devices ?? {}, 'spec.spec.devices'),
  ],
  validateUpdate({ spec = {} }, old) {
    const shown = { ...spec.metadata, Spec: claimAsGoStruct(spec.spec ?? {}) };
    return equalIgnoringEmptyLists(spec, old.spec) ? [] : [invalid('spec', shown, immutableMessage)];
  },
});
