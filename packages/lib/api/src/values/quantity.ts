import { ascending } from '@flotilla/base';

/**
 * A resource quantity: a decimal number with an optional suffix, such as `100m`, `1.5`, `128Mi` or
 * `2e3`. Stored exactly, as an integer of nano units; Kubernetes rounds finer values up.
 */
export interface Quantity {
  readonly nano: bigint;
  readonly format: 'DecimalSI' | 'BinarySI' | 'DecimalExponent';
}

const binarySuffixes = ['Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];
const decimalSuffixes: ReadonlyMap<string, number> = new Map([
  ['n', -9],
  ['u', -6],
  ['m', -3],
  ['', 0],
  ['k', 3],
  ['M', 6],
  ['G', 9],
  ['T', 12],
  ['P', 15],
  ['E', 18],
]);
const suffixOfExponent = new Map([...decimalSuffixes].map(([suffix, exponent]) => [exponent, suffix]));
const nanoDigits = 9;
const nanoUnit = 10n ** 9n;
/**
 * A decimal quantity is capped at the int64 maximum only if it is written with more than this many digits. A
 * shorter one, such as `517E`, keeps its exact value.
 */
const exactDigits = 18;
const valueMax = (2n ** 63n - 1n) * nanoUnit;

const quantityProblem = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
const quantitySuffixProblem = "unable to parse quantity's suffix";

/**
 * Size of the parse cache. Each write parses an object's quantities many times, and most objects
 * use the same few.
 */
const cacheEntriesMax = 4_096;
const cacheKeyLengthMax = 24;
const cache = new Map<string, Quantity>();

/**
 * Parses a resource quantity, such as `100m` or `1Gi`.
 * @throws RangeError with Kubernetes' message
 */
export function parseQuantity(given: string | number): Quantity {
  const text = String(given);
  const known = cache.get(text);
  if (known !== undefined) return known;
  const parsed = parse(text);
  if (cache.size < cacheEntriesMax && text.length <= cacheKeyLengthMax) cache.set(text, parsed);
  return parsed;
}

/**
 * Like `parseQuantity`, but keeps decimal values beyond int64 exact, up to 1e90.
 * @throws RangeError with Kubernetes' message
 */
export function parseLargeQuantity(text: string): Quantity {
  return parse(text, 10n ** 90n * nanoUnit);
}

/**
 * The maximum length of a quantity string, because arithmetic on millions of digits takes seconds. No real
 * quantity comes close.
 */
const lengthMax = 10_000;

function parse(text: string, decimalMax?: bigint): Quantity {
  if (text.length > lengthMax) throw new RangeError(quantityProblem);
  const match = /^([+-]?)(\d*)(?:\.(\d*))?((?:[eE][+-]?\d+)|[eEinumkKMGTP]*)$/.exec(text);
  const [, sign, whole = '', fraction = '', suffix = ''] = match ?? [];
  if (match === null || (whole === '' && fraction === '')) throw new RangeError(quantityProblem);
  const binary = binarySuffixes.indexOf(suffix);
  const exponential = /^[eE][+-]?\d+$/.test(suffix);
  const exponent = exponential ? Number(suffix.slice(1)) : decimalSuffixes.get(suffix);
  if (binary < 0 && exponent === undefined) throw new RangeError(quantitySuffixProblem);
  const digits = BigInt(whole + fraction);
  const max = binary >= 0 ? valueMax : (decimalMax ?? valueMax);
  const scaled =
    binary >= 0
      ? divideUp(digits * 1024n ** BigInt(binary + 1) * nanoUnit, 10n ** BigInt(fraction.length))
      : shift(digits, (exponent ?? 0) + nanoDigits - fraction.length, max);
  const capped = scaled > max && (binary >= 0 || decimalMax !== undefined || whole.length + fraction.length > exactDigits);
  const nano = capped ? max : scaled;
  const decimalFormat = exponential ? 'DecimalExponent' : 'DecimalSI';
  return { nano: sign === '-' ? -nano : nano, format: binary >= 0 ? 'BinarySI' : decimalFormat };
}

const plainlyWhole = /^\d+(?:[kMGTPE]|[KMGTPE]i)?$/;
const plainlyMilli = /^\d+(?:[mkMGTPE]|[KMGTPE]i)?$/;

/**
 * Returns true if the syntax alone shows that a quantity is a whole multiple of `unit`. After false, the
 * caller must parse the quantity to find out.
 */
export function isObviousMultiple(text: string, unit: 'one' | 'milli'): boolean {
  return (unit === 'one' ? plainlyWhole : plainlyMilli).test(text);
}

/**
 * Formats a quantity in canonical form: no fraction, and the largest suffix that loses no
 * precision.
 */
export function quantityText({ nano, format }: Quantity): string {
  const sign = nano < 0n ? '-' : '';
  const absolute = nano < 0n ? -nano : nano;
  if (absolute === 0n) return '0';
  if (format === 'BinarySI' && absolute >= 1024n * nanoUnit && absolute % nanoUnit === 0n) {
    return `${sign}${binaryText(absolute / nanoUnit)}`;
  }
  let exponent = -nanoDigits;
  let digits = absolute;
  while (digits % 1000n === 0n && (format === 'DecimalExponent' || exponent < 18)) {
    digits /= 1000n;
    exponent += 3;
  }
  if (format === 'DecimalExponent') return `${sign}${digits}${exponent === 0 ? '' : `e${exponent}`}`;
  return `${sign}${digits}${suffixOfExponent.get(exponent) ?? ''}`;
}

/** Returns the canonical form in which a quantity is stored, such as `1500m` for `1.5`. */
export function canonicalQuantity(text: string | number): string {
  return quantityText(parseQuantity(text));
}

/** Returns a quantity in whole units, such as bytes, rounded up. */
export function quantityValue(text: string | number): number {
  return Number(divideUp(parseQuantity(text).nano, nanoUnit));
}

/** Returns a quantity in thousandths of a unit, such as CPU millicores, rounded up. */
export function quantityMilliValue(text: string | number): number {
  return Number(divideUp(parseQuantity(text).nano, 10n ** 6n));
}

/** Compares quantities by value. Returns -1 if `a` is smaller, 0 if they are equal, and 1 if `a` is larger. */
export function compareQuantities(a: string | number, b: string | number): number {
  return ascending(parseQuantity(a).nano, parseQuantity(b).nano);
}

/** Adds quantities. The sum has the format (binary, decimal or exponent) of the first non-zero quantity. */
export function addQuantities(quantities: readonly (string | number)[]): string {
  const parsed = quantities.map(parseQuantity);
  const format = parsed.find(({ nano }) => nano !== 0n)?.format ?? 'DecimalSI';
  return quantityText({ nano: parsed.reduce((sum, { nano }) => sum + nano, 0n), format });
}

function binaryText(value: bigint): string {
  let power = 0;
  let digits = value;
  while (digits % 1024n === 0n && power < binarySuffixes.length) {
    digits /= 1024n;
    power++;
  }
  return `${digits}${binarySuffixes[power - 1] ?? ''}`;
}

function shift(digits: bigint, places: number, max: bigint): bigint {
  // Return early for extreme exponents, because a power such as 10n ** 1000000000n is too expensive to
  // compute. The result would be clamped, or rounded up to one nano unit, anyway.
  if (places > 100) return digits === 0n ? 0n : max;
  if (places < -400) return digits === 0n ? 0n : 1n;
  return places >= 0 ? digits * 10n ** BigInt(places) : divideUp(digits, 10n ** BigInt(-places));
}

/** Divides and rounds away from zero, as Kubernetes does. */
function divideUp(dividend: bigint, divisor: bigint): bigint {
  const quotient = dividend / divisor;
  if (dividend % divisor === 0n) return quotient;
  return dividend < 0n ? quotient - 1n : quotient + 1n;
}
