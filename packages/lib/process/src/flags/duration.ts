import { parseGoDuration } from '@flotilla/base';

/**
 * Parses a Go duration, such as `15s`, `1m30s` or `0`.
 * @returns milliseconds
 * @throws RangeError if the text is not a duration
 */
export function parseDuration(text: string): number {
  try {
    return parseGoDuration(text);
  } catch (cause) {
    throw new RangeError(`time: invalid duration "${text}"`, { cause });
  }
}
