import { statusErrors, toJsonInteger } from '@flotilla/api';

/**
 * Parses a boolean query parameter: `?watch`, `?watch=1` and `?watch=yes` are all true. Returns undefined if
 * it is absent.
 */
export function booleanParameter(query: URLSearchParams, name: string): boolean | undefined {
  const value = query.get(name);
  return value === null ? undefined : value !== '0' && value.toLowerCase() !== 'false';
}

/**
 * Parses an integer query parameter.
 * @throws StatusError BadRequest, worded like Go's error, if the value is not a 64-bit integer
 */
export function numberParameter(query: URLSearchParams, name: string): number | bigint | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  const refused = (why: string) => statusErrors.badRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: ${why}`);
  if (!/^[+-]?\d+$/.test(text)) throw refused('invalid syntax');
  const value = BigInt(text);
  if (BigInt.asIntN(64, value) !== value) throw refused('value out of range');
  return toJsonInteger(value);
}
