/**
 * A type may have this many parts: `map(string, list(int))` has four, and an object is one, whatever its fields are.
 * Without a limit, each `.map(x, {x: x})` doubles the time and memory of the type check.
 */
export const typePartsMax = 100;

/** Bounds the steps through variables, which are no parts: each term of `[] + [] + …` adds some to a chain. */
export const typeStepsMax: number = 20 * typePartsMax;

/** Ends the type check, because every later step would meet the same type. */
export class TypeTooLargeError extends Error {
  override readonly name = 'TypeTooLargeError';
  /** The position of the innermost expression that was being checked. The checker sets it. */
  offset: number | undefined;

  constructor() {
    super(`a type in the expression has more than ${typePartsMax} parts; nest fewer lists and maps, or wrap one in dyn()`);
  }
}
