import { ageColumn, nameColumn, textColumn } from '../../columns/column.js';
import { type FieldError, forbidden, invalid, required } from '../../errors/field-error.js';
import type { V2HorizontalPodAutoscaler } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { nonNegative } from '../../validation/check.js';
import { define, statusOf } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { defaultBehavior, validateBehavior } from './behavior.js';
import { defaultMetrics, dropConversionAnnotations } from './convert-v1.js';
import { groupProblem, validateMetric, validateReference, validateTargetVersion } from './metric-validation.js';
import { targetsText } from './targets-text.js';

export const horizontalPodAutoscalers = define<V2HorizontalPodAutoscaler>({
  ...resourceTypes.horizontalPodAutoscalers,
  shortNames: ['hpa'],
  categories: ['all'],
  model: 'V2HorizontalPodAutoscaler',
  subresources: [statusOf(resourceTypes.horizontalPodAutoscalers)],
  columns: [
    nameColumn,
    textColumn(
      'Reference',
      'The scale target.',
      ({ spec: { scaleTargetRef } }) => `${scaleTargetRef.kind}/${scaleTargetRef.name}`,
    ),
    textColumn('Targets', 'Current and target values of the metrics.', targetsText),
    textColumn('MinPods', 'The minimum number of replicas.', ({ spec }) => String(spec.minReplicas ?? '<unset>')),
    textColumn('MaxPods', 'The maximum number of replicas.', ({ spec }) => spec.maxReplicas),
    textColumn('Replicas', 'The current number of replicas.', ({ status }) => status?.currentReplicas ?? 0),
    ageColumn,
  ],

  defaults(draft) {
    dropConversionAnnotations(draft);
    draft.spec ??= {};
    draft.spec.minReplicas ??= 1;
    if ((draft.spec.metrics ?? []).length === 0) draft.spec.metrics = defaultMetrics();
    if (draft.spec.behavior !== undefined) defaultBehavior(draft.spec.behavior);
  },

  validate: validateAutoscaler,
  validateStatusUpdate: ({ status }) => [
    ...nonNegative('status.currentReplicas', status?.currentReplicas),
    ...nonNegative('status.desiredReplicas', status?.desiredReplicas),
  ],
});

function validateAutoscaler({ spec = {} }: Draft<V2HorizontalPodAutoscaler>, old?: V2HorizontalPodAutoscaler): FieldError[] {
  const { minReplicas = 1, maxReplicas = 0, scaleTargetRef, metrics = [], behavior = {} } = spec;
  const outside = metrics.some(({ type }) => type === 'Object' || type === 'External');
  const objectsKept = (old?.spec?.metrics ?? []).some(
    ({ type, object }) => type === 'Object' && groupProblem(object?.describedObject?.apiVersion) !== undefined,
  );
  return [
    ...(minReplicas < 1 && !(minReplicas === 0 && old?.spec?.minReplicas === 0)
      ? [invalid('spec.minReplicas', minReplicas, 'must be greater than or equal to 1')]
      : []),
    ...(maxReplicas === 0 ? [required('spec.maxReplicas', 'must be set and greater than 0')] : []),
    ...(maxReplicas < 0 ? [invalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to 1')] : []),
    ...(maxReplicas < minReplicas
      ? [invalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to `minReplicas`')]
      : []),
    ...validateReference(scaleTargetRef, 'spec.scaleTargetRef'),
    ...validateTargetVersion(scaleTargetRef, old?.spec?.scaleTargetRef, 'spec.scaleTargetRef.apiVersion'),
    ...metrics.flatMap((metric, index) => validateMetric(metric, `spec.metrics[${index}]`, objectsKept)),
    ...(minReplicas === 0 && !outside
      ? [forbidden('spec.metrics', 'must specify at least one Object or External metric to support scaling to zero replicas')]
      : []),
    ...validateBehavior(behavior, 'spec.behavior'),
  ];
}
