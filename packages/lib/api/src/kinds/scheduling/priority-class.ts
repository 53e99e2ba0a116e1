import { ageColumn, countColumn, nameColumn, textColumn } from '../../columns/column.js';
import { type FieldError, forbidden } from '../../errors/field-error.js';
import type { PriorityClass } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { oneOf } from '../../validation/check.js';
import { immutable } from '../../validation/object-meta.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';

/** The highest value of a user-defined PriorityClass. Higher ones are reserved for the `system-` classes. */
const userPriorityMax = 1_000_000_000;
const systemPrefix = 'system-';
/** The classes that every cluster has, with their values. */
export const systemPriorityClasses: ReadonlyMap<string, number> = new Map([
  ['system-cluster-critical', 2_000_000_000],
  ['system-node-critical', 2_000_001_000],
]);

export const priorityClasses = define<PriorityClass>({
  ...resourceTypes.priorityClasses,
  shortNames: ['pc'],
  columns: [
    nameColumn,
    countColumn('Value', 'The priority of its pods.', ({ value }) => value),
    {
      ...textColumn<PriorityClass>(
        'Global-Default',
        'Whether it is the default for pods without a class.',
        ({ globalDefault }) => globalDefault ?? false,
      ),
      type: 'boolean',
    },
    ageColumn,
    textColumn(
      'PreemptionPolicy',
      'The preemption policy.',
      ({ preemptionPolicy }) => preemptionPolicy ?? 'PreemptLowerPriority',
    ),
  ],

  defaults(draft) {
    draft.preemptionPolicy ??= 'PreemptLowerPriority';
    draft.value ??= 0;
  },

  /** The generation stays 1, because no mutable field counts as a spec change. */
  prepareForCreate(draft) {
    draft.metadata = { ...draft.metadata, generation: 1 };
  },

  validateCreate(draft) {
    const { metadata, value = 0, preemptionPolicy } = draft;
    const system = metadata?.name?.startsWith(systemPrefix) === true;
    const tooHigh = `maximum allowed value of a user defined priority is ${userPriorityMax}`;
    return [
      ...(system ? checkSystemClass(draft) : value > userPriorityMax ? [forbidden('value', tooHigh)] : []),
      ...oneOf('preemptionPolicy', preemptionPolicy, ['PreemptLowerPriority', 'Never']),
    ];
  },

  validateUpdate: (draft, old) => [
    ...(draft.value === old.value ? [] : [forbidden('value', 'may not be changed in an update.')]),
    ...immutable('preemptionPolicy', draft.preemptionPolicy, old.preemptionPolicy),
  ],
});

/** A class with the `system-` prefix must match one of the built-in classes. */
function checkSystemClass({ metadata, value, globalDefault = false }: Draft<PriorityClass>): FieldError[] {
  const name = metadata?.name ?? '';
  const known = systemPriorityClasses.get(name);
  const problem =
    known === undefined
      ? `${name} is not a known system priority class`
      : value !== known
        ? `value of ${name} PriorityClass must be ${known}`
        : globalDefault
          ? `globalDefault of ${name} PriorityClass must be false`
          : undefined;
  if (problem === undefined) return [];
  const reserved = `priority class names with '${systemPrefix}' prefix are reserved for system use only`;
  return [forbidden('metadata.name', `${reserved}. error: ${problem}`)];
}
