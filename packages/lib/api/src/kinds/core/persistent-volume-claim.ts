import { accessModesText } from '../../columns/access-modes.js';
import { ageColumn, nameColumn, textColumn, wide } from '../../columns/column.js';
import type { PersistentVolumeClaim } from '../../generated/types.js';
import { roundAmounts } from '../../pods/round-amounts.js';
import { validateClaimSpec } from '../../pods/validate-claim.js';
import { fields, validator } from '../../validation/rules.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { storageClassOf } from '../storage/class-name.js';
import { normalizeDataSource } from './claim-data-source.js';
import { validateClaimStatus } from './claim-status.js';
import { validateClaimUpdate } from './claim-update.js';
import { warningsOfClaim } from './volume-warnings.js';

export const persistentVolumeClaims = define<PersistentVolumeClaim>({
  ...resourceTypes.persistentVolumeClaims,
  shortNames: ['pvc'],
  returnsDeleted: true,
  subresources: [statusOf(resourceTypes.persistentVolumeClaims)],
  columns: [
    nameColumn,
    textColumn('Status', 'Its phase.', ({ metadata, status }) =>
      metadata.deletionTimestamp === undefined ? (status?.phase ?? '') : 'Terminating',
    ),
    textColumn('Volume', 'The volume that it is bound to.', ({ spec }) => spec.volumeName ?? ''),
    textColumn('Capacity', 'The capacity of the volume.', (claim) =>
      isBound(claim) ? (claim.status?.capacity?.['storage'] ?? '0') : '',
    ),
    textColumn('Access Modes', 'How the volume can be mounted.', (claim) =>
      isBound(claim) ? accessModesText(claim.status?.accessModes) : '',
    ),
    textColumn('StorageClass', 'The requested StorageClass.', storageClassOf),
    textColumn('VolumeAttributesClass', 'The VolumeAttributesClass.', ({ spec }) => spec.volumeAttributesClassName ?? '<unset>'),
    ageColumn,
    wide(textColumn('VolumeMode', 'Whether it is a file system or a block device.', ({ spec }) => spec.volumeMode ?? '<unset>')),
  ],

  defaults(draft) {
    draft.spec ??= {};
    draft.spec.volumeMode ||= 'Filesystem';
    draft.status = { ...draft.status, phase: draft.status?.phase ?? 'Pending' };
    roundAmounts(
      draft.spec.resources?.requests,
      draft.spec.resources?.limits,
      draft.status.capacity,
      draft.status.allocatedResources,
    );
  },

  prepareForCreate(draft) {
    draft.status = { phase: 'Pending' };
    normalizeDataSource(draft.spec ?? {});
  },

  prepareForUpdate(draft, old) {
    normalizeDataSource(draft.spec ?? {}, old.spec);
  },

  validate: validator(fields({ spec: validateClaimSpec })),
  validateUpdate: validateClaimUpdate,
  validateStatusUpdate: validateClaimStatus,
  warnings: warningsOfClaim,
});

function isBound({ spec }: PersistentVolumeClaim): boolean {
  return (spec.volumeName ?? '') !== '';
}
