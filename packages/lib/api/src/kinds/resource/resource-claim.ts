import { ageColumn, nameColumn, textColumn } from '../../columns/column.js';
import { metadataParts } from '../../definition.js';
import type { ResourceClaim } from '../../generated/types.js';
import { immutableMessage } from '../../validation/object-meta.js';
import { fields, validator } from '../../validation/rules.js';
import { onChange } from '../../validation/update-rules.js';
import { rejectAs } from '../../validation/value-rules.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { dropDeallocatedDevices, validateClaimStatus } from './claim-status.js';
import { claimAsGoStruct, claimSpec, defaultDeviceClaim } from './device-claim.js';

/** Consumers of a terminating claim are compared by UID; Kubernetes compares all their fields. */
export const resourceClaims = define<ResourceClaim>({
  ...resourceTypes.resourceClaims,
  returnsDeleted: true,
  subresources: [statusOf(resourceTypes.resourceClaims)],
  statusKeeps: metadataParts,
  columns: [nameColumn, textColumn('State', 'Whether the claim is allocated and reserved.', stateText), ageColumn],

  defaults: (draft) => defaultDeviceClaim(draft.spec?.devices ?? {}),
  prepareForStatusUpdate: (draft, old) => dropDeallocatedDevices(draft.status, old.status),

  validate: validator(fields({ spec: claimSpec })),
  validateUpdate: validator(fields({ spec: onChange(rejectAs(claimAsGoStruct, immutableMessage)) })),
  validateStatusUpdate: validateClaimStatus,
});

function stateText({ metadata, status }: ResourceClaim): string {
  const deleted = metadata.deletionTimestamp !== undefined;
  if (status?.allocation === undefined) return deleted ? 'deleted' : 'pending';
  const reserved = (status.reservedFor ?? []).length > 0;
  return [...(deleted ? ['deleted'] : []), 'allocated', ...(reserved ? ['reserved'] : [])].join(',');
}
