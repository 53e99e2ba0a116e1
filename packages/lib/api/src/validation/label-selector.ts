import { type FieldError, forbidden, invalid, required } from '../errors/field-error.js';
import type { LabelSelector, LabelSelectorRequirement } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { problemsOf } from './check.js';
import { labelValueProblems, qualifiedNameProblems } from './names.js';
import { validateLabels } from './object-meta.js';

export function validateLabelSelector(selector: Draft<LabelSelector> | undefined, field: string): FieldError[] {
  if (selector === undefined) return [];
  return [
    ...validateLabels(selector.matchLabels, `${field}.matchLabels`),
    ...(selector.matchExpressions ?? []).flatMap((requirement, index) => {
      return validateLabelRequirement(requirement, `${field}.matchExpressions[${index}]`);
    }),
  ];
}

/**
 * Validates one entry of a label selector's `matchExpressions`.
 * @param newOperators whether to accept unknown operators, for forward compatibility
 */
export function validateLabelRequirement(
  { key = '', operator = '', values = [] }: Draft<LabelSelectorRequirement>,
  field: string,
  newOperators = false,
): FieldError[] {
  return [
    ...validateOperator(operator, values, field, newOperators),
    ...problemsOf(`${field}.key`, key, qualifiedNameProblems(key)),
    ...values.flatMap((value, index) => problemsOf(`${field}.values[${index}]`, value, labelValueProblems(value))),
  ];
}

export function validateOperator(
  operator: string,
  values: readonly string[],
  field: string,
  newOperators: boolean,
): FieldError[] {
  switch (operator) {
    case 'In':
    case 'NotIn':
      return values.length > 0 ? [] : [required(`${field}.values`, "must be specified when `operator` is 'In' or 'NotIn'")];
    case 'Exists':
    case 'DoesNotExist':
      if (values.length === 0) return [];
      return [forbidden(`${field}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")];
    default:
      return newOperators ? [] : [invalid(`${field}.operator`, operator, 'not a valid selector operator')];
  }
}
