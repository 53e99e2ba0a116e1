import { type ConfigNode, readConfigFile } from '@flotilla/config';
import { ConfigError } from '@flotilla/process';
import { readConfigBytes } from '@flotilla/system';
import { decodeText, isDamagedOutsideComments } from '@flotilla/yaml';

/** Reads one of the API server's YAML or JSON files. They have no numbers, so a word such as `no` or `010` is a string. */
export function readConfigMapping(path: string): ConfigNode {
  return readConfigFile(path, { keepsText: 'words' });
}

/**
 * Reads a configuration file as UTF-8.
 * @throws ConfigError if it is unreadable, worded like Go's `open <path>: …` errors
 */
export function readConfigText(path: string): string {
  return readConfigBytes(path).toString('utf8');
}

/**
 * Reads a file of lines, in which `#` starts a comment.
 * @throws ConfigError, also for an encoding other than UTF-8 or UTF-16
 */
export function readConfigLines(path: string): string {
  return decodeText(readConfigBytes(path), {
    isDamaged: isDamagedOutsideComments,
    report(problem) {
      throw new ConfigError(`${path}: ${problem}`);
    },
  });
}

/** @throws ConfigError if a setting lists a value twice */
export function rejectDuplicates(where: string, values: readonly string[]): void {
  const duplicate = values.find((value, index) => values.indexOf(value) < index);
  if (duplicate !== undefined) throw new ConfigError(`${where}: Duplicate value: "${duplicate}"`);
}
