import { errorMessage } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import { readLimited } from '@flotilla/system';
import { decodeText, isDamagedOutsideComments } from '@flotilla/yaml';

/** A line of haproxy.cfg or keepalived.conf that is not empty. */
export interface Line {
  /** The line's location for error messages, as `path:lineNumber`. */
  readonly where: string;
  readonly words: readonly string[];
}

/** Reports a configuration warning. The message starts with the file name and line number. */
export type Warn = (message: string) => void;

/**
 * Reads the text file that a flag refers to.
 * @throws ConfigError naming the flag
 */
export function readText(flag: string, path: string): string {
  try {
    // keepalived also starts a comment with "!", and a PEM file may have any text around its blocks.
    const isDamaged = (text: string) => !text.includes('-----BEGIN ') && isDamagedOutsideComments(text.replaceAll('!', '#'));
    return decodeText(readLimited(path), { isDamaged });
  } catch (error) {
    throw new ConfigError(`${flag}: ${errorMessage(error)}`);
  }
}

/**
 * Splits a configuration file into lines of words, skipping empty lines. Accepts CRLF and a byte order mark.
 * @param token a sticky pattern that captures the next word in group 1, or matches a comment without
 * capturing it
 * @throws ConfigError for an unbalanced quote
 */
export function splitLines(text: string, path: string, token: RegExp, unquote: (word: string, where: string) => string): Line[] {
  return text.split(/\r\n|\r|\n/).flatMap((raw, index) => {
    const where = `${path}:${index + 1}`;
    const line = raw.trim();
    const words: string[] = [];
    for (token.lastIndex = 0; token.lastIndex < line.length;) {
      const match = token.exec(line);
      if (match === null) throw new ConfigError(`${where}: unbalanced quote or trailing backslash`);
      if (match[1] !== undefined) words.push(unquote(match[1], where));
    }
    return words.length === 0 ? [] : [{ where, words }];
  });
}

/** Looks up an own property, so that a word such as "constructor" finds nothing inherited. */
export function ownProperty<T>(table: Readonly<Record<string, T>>, word: string): T | undefined {
  return Object.hasOwn(table, word) ? table[word] : undefined;
}

/** @throws ConfigError */
export function readInteger(where: string, name: string, text: string | undefined, min: number, max: number): number {
  const value = Number(text);
  if (/^[+-]?\d+$/.test(text ?? '') && value >= min && value <= max) return value;
  throw new ConfigError(`${where}: ${name}: want an integer from ${min} to ${max}, not "${text ?? ''}"`);
}
