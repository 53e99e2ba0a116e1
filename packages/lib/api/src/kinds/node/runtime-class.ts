import { ageColumn, nameColumn, textColumn } from '../../columns/column.js';
import { duplicate } from '../../errors/field-error.js';
import { goForm } from '../../errors/go-form.js';
import type { RuntimeClass, Toleration } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { validateResources } from '../../pods/validate-resources.js';
import { validateTolerations } from '../../pods/validate-scheduling.js';
import { distinct } from '../../validation/collection-rules.js';
import { dns1123LabelProblems } from '../../validation/names.js';
import { validateLabels } from '../../validation/object-meta.js';
import { fields, optional, type Rule, validator } from '../../validation/rules.js';
import { unchanged } from '../../validation/update-rules.js';
import { requiredFormat } from '../../validation/value-rules.js';
import { warnOfLabel } from '../../warnings/deprecated-labels.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';

const tolerationShape = { Key: '', Operator: '', Value: '', Effect: '', TolerationSeconds: null } as const;

/** Tolerations that differ only in `tolerationSeconds` are duplicates. */
const distinctTolerations: Rule<readonly Draft<Toleration>[]> = distinct(
  ({ key, operator, value, effect }) => JSON.stringify([key, operator, value, effect]),
  (toleration, path) => [duplicate(path, goForm(toleration, tolerationShape))],
);

const runtimeClass: Rule<Draft<RuntimeClass>> = fields({
  handler: requiredFormat(dns1123LabelProblems),
  overhead: optional((overhead, path) => validateResources({ limits: overhead?.podFixed ?? {} }, path, new Set())),
  scheduling: fields({ nodeSelector: validateLabels, tolerations: [validateTolerations, distinctTolerations] }),
});

export const runtimeClasses = define<RuntimeClass>({
  ...resourceTypes.runtimeClasses,
  allowCreateOnUpdate: true,
  allowUnconditionalUpdate: false,
  plainFinalizers: true,
  columns: [nameColumn, textColumn('Handler', 'The handler in the container runtime.', ({ handler }) => handler), ageColumn],

  validate: validator(runtimeClass),
  validateUpdate: validator(fields({ handler: unchanged() })),
  warnings: ({ scheduling }) =>
    Object.keys(scheduling?.nodeSelector ?? {}).flatMap((key) =>
      warnOfLabel(key, (message) => `scheduling.nodeSelector: ${message}`),
    ),
});
