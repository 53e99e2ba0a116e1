const unitNanos: ReadonlyMap<string, bigint> = new Map([
  ['ns', 1n],
  ['us', 1_000n],
  ['µs', 1_000n],
  ['μs', 1_000n],
  ['ms', 1_000_000n],
  ['s', 1_000_000_000n],
  ['m', 60_000_000_000n],
  ['h', 3_600_000_000_000n],
]);

/** The maximum number of decimal digits in an int64. Fractional digits beyond this many are ignored, as in Go. */
const digitsMax = 19;

/**
 * Parses the syntax of Go's `time.ParseDuration`: `1h15m30.5s`, `-300ms`, `0`.
 * @returns nanoseconds, which may exceed Go's int64: the caller checks the range
 * @throws RangeError with Go's message
 */
export function parseDurationNanos(text: string): bigint {
  const rest = text.replace(/^[+-]/, '');
  if (rest === '0') return 0n;
  if (rest === '') throw invalidDuration(text);
  let nanos = 0n;
  const part = /(\d*)(?:\.(\d*))?([^\d.]*)/y;
  while (part.lastIndex < rest.length) {
    const [, whole = '', fraction = '', unit = ''] = part.exec(rest) ?? [];
    if (whole === '' && fraction === '') throw invalidDuration(text);
    if (unit === '') throw new RangeError(`time: missing unit in duration ${JSON.stringify(text)}`);
    const nanosPerUnit = unitNanos.get(unit);
    if (nanosPerUnit === undefined) {
      throw new RangeError(`time: unknown unit ${JSON.stringify(unit)} in duration ${JSON.stringify(text)}`);
    }
    if (whole.replace(/^0+/, '').length > digitsMax) throw invalidDuration(text);
    const finer = fraction.slice(0, digitsMax);
    nanos += (BigInt(whole + finer) * nanosPerUnit) / 10n ** BigInt(finer.length);
  }
  return text.startsWith('-') ? -nanos : nanos;
}

/**
 * Go's `time.ParseDuration`, as used by flags and `metav1.Duration`.
 * @returns milliseconds, with a fraction for smaller units
 * @throws RangeError with Go's message, also beyond 292 years
 */
export function parseGoDuration(text: string): number {
  const nanos = parseDurationNanos(text);
  if (BigInt.asIntN(64, nanos) !== nanos) throw invalidDuration(text);
  return Number(nanos) / 1_000_000;
}

function invalidDuration(text: string): RangeError {
  return new RangeError(`time: invalid duration ${JSON.stringify(text)}`);
}
