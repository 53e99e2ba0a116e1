import { type FieldError, invalid, notSupported, required } from '../errors/field-error.js';

/** Shared validators with Kubernetes' messages. Each returns the errors of one field. */

export function isEmpty(text: string | undefined): boolean {
  return text === undefined || text === '';
}

export function nonNegative(field: string, value: number | bigint | undefined): FieldError[] {
  return value !== undefined && value < 0 ? [invalid(field, value, 'must be greater than or equal to 0')] : [];
}

export function between(field: string, value: number | bigint | undefined, min: number, max: number): FieldError[] {
  return value !== undefined && (value < min || value > max) ? [invalid(field, value, betweenMessage(min, max))] : [];
}

export function portNumber(field: string, value: number): FieldError[] {
  const problem = portNumberProblem(value);
  return problem === undefined ? [] : [invalid(field, value, problem)];
}

export function portNumberProblem(value: number): string | undefined {
  return value >= 1 && value <= 65_535 ? undefined : betweenMessage(1, 65_535);
}

function betweenMessage(min: number, max: number): string {
  return `must be between ${min} and ${max}, inclusive`;
}

/** Validates a required enum field. The message lists the supported values in the given order. */
export function oneOf(field: string, value: string | undefined, supported: readonly string[]): FieldError[] {
  if (value === undefined || value === '') return [required(field)];
  return supported.includes(value) ? [] : [notSupported(field, value, supported)];
}

/**
 * Validates a required enum field that is a pointer in Go. An empty string is reported as unsupported rather
 * than missing.
 */
export function pointsToOneOf(field: string, value: string | undefined, supported: readonly string[]): FieldError[] {
  return value === '' ? [notSupported(field, value, supported)] : oneOf(field, value, supported);
}

/** Returns one Invalid error per problem message. */
export function problemsOf(field: string, value: string, problems: readonly string[]): FieldError[] {
  return problems.map((problem) => invalid(field, value, problem));
}
