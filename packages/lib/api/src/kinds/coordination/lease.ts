import { ageColumn, nameColumn, textColumn } from '../../columns/column.js';
import { invalid } from '../../errors/field-error.js';
import type { Lease } from '../../generated/types.js';
import { nonNegative } from '../../validation/check.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';

export const leases = define<Lease>({
  ...resourceTypes.leases,
  allowUnconditionalUpdate: false,
  plainFinalizers: true,
  allowCreateOnUpdate: true,
  columns: [
    nameColumn,
    textColumn('Holder', 'The identity of the holder.', (lease) => lease.spec.holderIdentity ?? ''),
    ageColumn,
  ],

  prepareForCreate({ spec }) {
    delete spec?.strategy;
    delete spec?.preferredHolder;
  },
  /** Drops the fields of the CoordinatedLeaderElection gate, which is disabled by default. */
  prepareForUpdate({ spec }, old) {
    if (old.spec.strategy === undefined) delete spec?.strategy;
    if (old.spec.preferredHolder === undefined) delete spec?.preferredHolder;
  },

  validate({ spec = {} }) {
    const { leaseDurationSeconds: seconds } = spec;
    return [
      ...(seconds !== undefined && seconds <= 0 ? [invalid('spec.leaseDurationSeconds', seconds, 'must be greater than 0')] : []),
      ...nonNegative('spec.leaseTransitions', spec.leaseTransitions),
    ];
  },
});
