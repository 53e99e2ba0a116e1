export type ScalarValue = string | number | bigint | boolean | null;

const words: ReadonlyMap<string, ScalarValue> = new Map<string, ScalarValue>([
  ...spellings(true, 'y', 'yes', 'on', 'true'),
  ...spellings(false, 'n', 'no', 'off', 'false'),
  ...spellings(null, '', '~', 'null'),
  ...spellings(Number.POSITIVE_INFINITY, '.inf', '+.inf'),
  ...spellings(Number.NEGATIVE_INFINITY, '-.inf'),
  ...['.nan', '.NaN', '.NAN'].map((text) => [text, Number.NaN] as const),
]);

/**
 * Maps the lower-case, capitalized and upper-case spellings of each YAML keyword to `value`. Other spellings,
 * such as `yEs`, remain strings.
 */
function spellings(value: ScalarValue, ...texts: readonly string[]): (readonly [string, ScalarValue])[] {
  const capitalized = (text: string) => text.replace(/[a-z]/, (letter) => letter.toUpperCase());
  return texts.flatMap((text) => [text, capitalized(text), text.toUpperCase()]).map((text) => [text, value]);
}

const wordLengthMax = 5;
const shortDecimal = /^[1-9]\d{0,14}$/;
const integer = /^([-+]?)(0x[\da-f]+|0b[01]+|0o?[0-7]+|[1-9]\d*|0)$/i;
const float = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?$/i;
/** Matches an underscore that is not between two digits, which is invalid in a float that starts with a decimal point. */
const strayUnderscore = /\D_|_(?!\d)/;

/**
 * Returns the value of an unquoted scalar in Kubernetes' dialect of YAML 1.1: `no` is false and
 * `0644` is 420, but timestamps and base-60 numbers are strings. An integer beyond 2^53 is a
 * bigint if it fits 64 signed bits, as in `parseJson`.
 */
export function plainValue(text: string): ScalarValue {
  const word = text.length <= wordLengthMax ? words.get(text) : undefined;
  if (word !== undefined) return word;
  if (!/^[-+.\d]/.test(text)) return text;
  if (shortDecimal.test(text)) return Number(text);
  if (text.startsWith('.') && strayUnderscore.test(text)) return text;
  const digits = text.replaceAll('_', '');
  const exact = exactInteger(digits);
  if (exact !== undefined) return wholeNumber(exact);
  const number = float.test(digits) ? Number(digits) : Number.NaN;
  if (!Number.isFinite(number)) return text;
  // Treat a float without a fractional part as an integer, as Kubernetes' YAML-to-JSON conversion does.
  return Number.isInteger(number) && Math.abs(number) < 2 ** 63 ? wholeNumber(BigInt(String(number))) : number;
}

/** Whether an unquoted number has the form of an integer. */
export function isInteger(text: string): boolean {
  return exactInteger(text.replaceAll('_', '')) !== undefined;
}

/** The length of a 64-bit integer in binary, with its prefix. */
const integerLengthMax = 67;

/** Parses an integer literal. Returns undefined unless the value fits an int64 or, if it has no sign, a uint64. */
function exactInteger(text: string): bigint | undefined {
  const [, sign, digits] = integer.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const literal = digits.replace(/^0(?=\d)/, '0o').replace(/^(0[box])0+(?=.)/i, '$1');
  if (literal.length > integerLengthMax) return undefined;
  const value = sign === '-' ? -BigInt(literal) : BigInt(literal);
  const fits = sign === '' ? BigInt.asUintN(64, value) : BigInt.asIntN(64, value);
  return fits === value ? value : undefined;
}

function wholeNumber(exact: bigint): number | bigint {
  const rounded = Number(exact);
  return Number.isSafeInteger(rounded) || BigInt.asIntN(64, exact) !== exact ? rounded : exact;
}

const wordInYaml12 = /^(?:|~|null|true|false|[-+]?\.inf|\.nan)$/i;
const prefixedInYaml12 = /^(?:0o[0-7]+|0x[\da-fA-F]+)$/;

/** Whether YAML 1.2 reads the unquoted scalar as a string, as it does `no` and `1_000`. */
export function isStringInYaml12(text: string): boolean {
  if (wordInYaml12.test(text)) return typeof plainValue(text) === 'string';
  return !prefixedInYaml12.test(text) && !float.test(text);
}

/** Formats a float as Go's `%g` does, with the fewest digits that keep its value. */
export function floatText(value: number): string {
  if (Number.isNaN(value)) return '.nan';
  if (!Number.isFinite(value)) return value > 0 ? '.inf' : '-.inf';
  const scientific = value.toExponential();
  const exponent = Number(scientific.split('e')[1]);
  return exponent < -4 || exponent >= 6
    ? scientific.replace(/e([-+])(\d)$/, (_, sign, digit) => `e${sign}0${digit}`)
    : String(value);
}

/** Kubernetes rounds a float that is a mapping key to 32 bits. */
export function floatKeyText(value: number): string {
  const single = Math.fround(value);
  for (let digits = 1; digits <= 9; digits++) {
    const shorter = Number(single.toPrecision(digits));
    if (Math.fround(shorter) === single) return floatText(shorter);
  }
  return floatText(single);
}
