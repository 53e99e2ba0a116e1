import { readFileSync } from 'node:fs';
import { ignoreCodes } from '@flotilla/base';

/**
 * @returns the file's text; the empty string if it is missing, or reading it fails with one of `otherCodes`
 * @throws any other error of the operating system
 */
export function readUnlessMissing(path: string, ...otherCodes: readonly string[]): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    return ignoreCodes('ENOENT', ...otherCodes)(error) ?? '';
  }
}

/** For a caller that continues whatever the error. Returns undefined if the file cannot be read. */
export function readIfPossible(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
