import { type FieldError, invalid } from '../errors/field-error.js';
import { type IntOrString, isPercent } from '../values/int-or-string.js';
import { nonNegative } from './check.js';

const percentProblem =
  "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')";

/** Requires a non-negative integer or a percentage such as `25%`, if the field is set. */
export function validateIntOrPercent(value: IntOrString | undefined, field: string): FieldError[] {
  if (value === undefined) return [];
  if (typeof value === 'number') return nonNegative(field, value);
  return isPercent(value) ? [] : [invalid(field, value, percentProblem)];
}

/** Rejects a percentage above 100%. */
export function atMost100Percent(value: IntOrString | undefined, field: string): FieldError[] {
  const above = value !== undefined && isPercent(value) && percentOf(value) > 100;
  return above ? [invalid(field, value, 'must not be greater than 100%')] : [];
}

/** Returns the number in a percentage, an integer as it is, or 0 for any other string. */
export function percentOf(value: IntOrString): number {
  if (typeof value === 'number') return value;
  return isPercent(value) ? Number.parseInt(value, 10) : 0;
}
