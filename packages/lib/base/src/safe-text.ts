declare const safeBrand: unique symbol;
declare const portBrand: unique symbol;

/**
 * Text that may be part of an nftables script or of an `ip` or `conntrack` command line. It is
 * built only from literals in the source and from validated values, so a field of an API object
 * cannot reach a command without passing a parser.
 */
export type SafeText = string & { readonly [safeBrand]: true };

/** An integer from 1 to 65535. */
export type Port = number & { readonly [portBrand]: true };

/** `T` if it is `SafeText`, a `Port` or a string literal, and `never` for other strings and numbers. */
type Trusted<T> = T extends SafeText | Port
  ? T
  : T extends string
    ? Record<never, never> extends Record<T, true>
      ? never
      : T
    : never;

/** A list that type-checks only if each element is `SafeText`, a `Port` or a string literal. */
export type TrustedList<T extends readonly unknown[]> = T & { readonly [K in keyof T]: Trusted<T[K]> };

/**
 * A template tag that builds nftables or command-line text, as in safe`ip daddr ${ip}`. To prevent injection,
 * interpolating a plain `string` or `number` is a type error.
 */
export function safe<const T extends readonly (string | number)[]>(
  parts: TemplateStringsArray,
  ...values: TrustedList<T>
): SafeText {
  let text = parts[0] ?? '';
  for (let i = 0; i < values.length; i++) text += `${values[i]}${parts[i + 1]}`;
  return text as SafeText; // safe cast: every value is a literal or was validated
}

export function joinSafe(parts: Iterable<SafeText>, separator: ' ' | ', ' | '\n'): SafeText {
  return [...parts].join(separator) as SafeText; // safe cast: all parts are SafeText
}

/**
 * Converts a count, an index or a duration to `SafeText`. Use `parsePort` for ports.
 * @throws RangeError if it is not a non-negative integer
 */
export function safeInteger(value: number): SafeText {
  if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${value} is not a non-negative integer`);
  return String(value) as SafeText; // safe cast: the text has only digits
}

/**
 * Sanitizes text for use as a name in an nftables script or a command line. A leading dash, which would start
 * a flag, and characters that could end the word become dots.
 */
export function safeName(text: string): SafeText {
  return text.replace(/^-|^$|[^\w./-]/g, '.') as SafeText; // safe cast: unsafe characters were replaced
}

/** Double-quotes text for an nftables script. nftables has no escapes, so characters that would need one become `?`. */
export function safeQuoted(text: string): SafeText {
  return `"${text.replace(/[^ -~]|["\\$]/g, '?')}"` as SafeText; // safe cast: unsafe characters were replaced
}

/** @returns undefined if the number is not a valid port */
export function parsePort(value: number | undefined): Port | undefined {
  const isValid = value !== undefined && Number.isInteger(value) && value >= 1 && value <= 65_535;
  return isValid ? (value as Port) : undefined; // safe cast: the range was checked above
}

/**
 * `parsePort` for a number that is known to be valid.
 * @throws RangeError
 */
export function portOf(value: number): Port {
  const port = parsePort(value);
  if (port === undefined) throw new RangeError(`port ${value} is not between 1 and 65535`);
  return port;
}
