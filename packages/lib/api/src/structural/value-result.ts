import type { FieldError } from '../errors/field-error.js';

/** The result of validating one value against one schema. */
export interface ValueResult {
  readonly errors: readonly FieldError[];
  /**
   * The number of checks that passed. If all alternatives of an anyOf or oneOf fail, the errors of the one
   * with the highest count are reported.
   */
  readonly matches: number;
}

const none: readonly FieldError[] = [];

export function mergeResults(results: readonly ValueResult[]): ValueResult {
  let matches = 1;
  let failed = 0;
  for (const result of results) {
    matches += result.matches;
    if (result.errors.length > 0) failed += 1;
  }
  // Avoid an allocation for valid values: nearly all are, and there may be a million.
  return { errors: failed === 0 ? none : results.flatMap(({ errors }) => errors), matches };
}

export function resultOf(errors: readonly FieldError[]): ValueResult {
  return { errors, matches: errors.length === 0 ? 1 : 0 };
}
