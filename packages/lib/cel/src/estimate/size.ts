/** The minimum and maximum size of a value, in characters, bytes, elements or entries. */
export interface Size {
  readonly min: number;
  readonly max: number;
}

/** Estimates saturate at this value, the limit of cel-go's 64-bit integers. */
const ceiling = 2 ** 64;

export const unknownSize: Size = { min: 0, max: ceiling };

export function exactly(size: number): Size {
  return { min: size, max: size };
}

export function upTo(max: number): Size {
  return { min: 0, max };
}

export function sizeSum(a: Size, b: Size): Size {
  return { min: Math.min(a.min + b.min, ceiling), max: Math.min(a.max + b.max, ceiling) };
}

/** Returns the smallest size range that contains both `a` and `b`. */
export function sizeUnion(a: Size, b: Size): Size {
  return { min: Math.min(a.min, b.min), max: Math.max(a.max, b.max) };
}

export function times(a: number, b: number): number {
  return Math.min(a * b, ceiling);
}

/** Multiplies by a cost factor and rounds up. */
export function scaled(amount: number, factor: number): number {
  return Math.ceil(times(amount, factor));
}
