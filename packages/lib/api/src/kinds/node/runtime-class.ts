import { ageColumn, nameColumn, textColumn } from '../../columns/column.js';
import { duplicate, required } from '../../errors/field-error.js';
import { goForm } from '../../errors/go-form.js';
import type { RuntimeClass, Toleration } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { validateResources } from '../../pods/validate-resources.js';
import { validateTolerations } from '../../pods/validate-scheduling.js';
import { problemsOf } from '../../validation/check.js';
import { dns1123LabelProblems } from '../../validation/names.js';
import { immutable, validateLabels } from '../../validation/object-meta.js';
import { repeated } from '../../validation/repeated.js';
import { warnOfLabel } from '../../warnings/deprecated-labels.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';

const tolerationShape = { Key: '', Operator: '', Value: '', Effect: '', TolerationSeconds: null } as const;

export const runtimeClasses = define<RuntimeClass>({
  ...resourceTypes.runtimeClasses,
  allowCreateOnUpdate: true,
  allowUnconditionalUpdate: false,
  plainFinalizers: true,
  columns: [nameColumn, textColumn('Handler', 'The handler in the container runtime.', ({ handler }) => handler), ageColumn],

  validate({ handler = '', overhead, scheduling = {} }) {
    const { nodeSelector = {}, tolerations = [] } = scheduling;
    const repeats = repeated(tolerations.map(duplicateKeyOf));
    return [
      ...(handler === '' ? [required('handler')] : problemsOf('handler', handler, dns1123LabelProblems(handler))),
      ...(overhead === undefined ? [] : validateResources({ limits: overhead.podFixed ?? {} }, 'overhead', new Set())),
      ...validateLabels(nodeSelector, 'scheduling.nodeSelector'),
      ...validateTolerations(tolerations, 'scheduling.tolerations'),
      ...tolerations.flatMap((toleration, index) =>
        repeats.has(index) ? [duplicate(`scheduling.tolerations[${index}]`, goForm(toleration, tolerationShape))] : [],
      ),
    ];
  },
  warnings: ({ scheduling }) =>
    Object.keys(scheduling?.nodeSelector ?? {}).flatMap((key) =>
      warnOfLabel(key, (message) => `scheduling.nodeSelector: ${message}`),
    ),
  validateUpdate: ({ handler }, old) => immutable('handler', handler, old.handler),
});

/** Returns the key for detecting duplicate tolerations, which ignores `tolerationSeconds`. */
function duplicateKeyOf({ key, operator, value, effect }: Draft<Toleration>): string {
  return JSON.stringify([key, operator, value, effect]);
}
