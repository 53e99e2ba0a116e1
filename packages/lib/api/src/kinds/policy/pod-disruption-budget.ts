import { ageColumn, countColumn, nameColumn, textColumn } from '../../columns/column.js';
import { invalid } from '../../errors/field-error.js';
import { goForm } from '../../errors/go-form.js';
import type { PodDisruptionBudget } from '../../generated/types.js';
import { nonNegative, pointsToOneOf } from '../../validation/check.js';
import { validateConditions } from '../../validation/conditions.js';
import { atMost100Percent, validateIntOrPercent } from '../../validation/int-or-percent.js';
import { validateLabelSelector } from '../../validation/label-selector.js';
import { pathSegmentProblems } from '../../validation/names.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';

const counts = ['disruptionsAllowed', 'currentHealthy', 'desiredHealthy', 'expectedPods'] as const;

const specShape = { MinAvailable: null, Selector: null, MaxUnavailable: null, UnhealthyPodEvictionPolicy: null };

/** Kubernetes' internal selector key for empty `v1beta1` selectors is not special, because that version is not served. */
export const podDisruptionBudgets = define<PodDisruptionBudget>({
  ...resourceTypes.podDisruptionBudgets,
  shortNames: ['pdb'],
  generation: true,
  nameProblems: pathSegmentProblems,
  plainFinalizers: true,
  allowUnconditionalUpdate: false,
  subresources: [statusOf(resourceTypes.podDisruptionBudgets)],
  columns: [
    nameColumn,
    textColumn('Min Available', 'How many pods must stay available.', ({ spec }) => String(spec.minAvailable ?? 'N/A')),
    textColumn('Max Unavailable', 'How many pods may be unavailable.', ({ spec }) => String(spec.maxUnavailable ?? 'N/A')),
    countColumn('Allowed Disruptions', 'How many pods may be evicted now.', ({ status }) => status?.disruptionsAllowed ?? 0),
    ageColumn,
  ],

  validate({ spec = {} }) {
    const { minAvailable, maxUnavailable, selector, unhealthyPodEvictionPolicy: policy } = spec;
    const both = minAvailable !== undefined && maxUnavailable !== undefined;
    return [
      ...(both ? [invalid('spec', goForm(spec, specShape), 'minAvailable and maxUnavailable cannot be both set')] : []),
      ...validateIntOrPercent(minAvailable, 'spec.minAvailable'),
      ...atMost100Percent(minAvailable, 'spec.minAvailable'),
      ...validateIntOrPercent(maxUnavailable, 'spec.maxUnavailable'),
      ...atMost100Percent(maxUnavailable, 'spec.maxUnavailable'),
      ...validateLabelSelector(selector, 'spec.selector'),
      ...(policy === undefined
        ? []
        : pointsToOneOf('spec.unhealthyPodEvictionPolicy', policy, ['AlwaysAllow', 'IfHealthyBudget'])),
    ];
  },
  validateStatusUpdate: ({ status = {} }) => [
    ...validateConditions(status.conditions, 'status.conditions'),
    ...counts.flatMap((name) => nonNegative(`status.${name}`, status[name])),
  ],
});
