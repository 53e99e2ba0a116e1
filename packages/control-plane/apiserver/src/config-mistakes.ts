import type { Logger } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';

/**
 * Reports a setting that Kubernetes rejects, but that earlier releases accepted.
 * @throws ConfigError unless the cluster may still have such settings
 */
export type ReportMistake = (message: string) => void;

export const rejectMistake: ReportMistake = (message) => {
  throw new ConfigError(message);
};

/** Only the store says whether a cluster tolerates mistakes, so those of the startup wait until it has been read. */
export class ConfigMistakes {
  readonly #log: Logger;
  readonly #found = new Set<string>();
  #isEnforced = false;

  constructor(log: Logger) {
    this.#log = log;
  }

  readonly report: ReportMistake = (message) => {
    if (this.#isEnforced) throw new ConfigError(message);
    this.#found.add(message);
    this.#log.warn({}, `invalid configuration: ${message}`);
  };

  /**
   * Rejects the mistakes so far, and those of later reloads.
   * @throws ConfigError
   */
  enforce(): void {
    this.#isEnforced = true;
    if (this.#found.size > 0) throw new ConfigError([...this.#found].join('\n'));
  }
}

export function reportDuplicates(report: ReportMistake, where: string, values: readonly string[]): void {
  const duplicates = values.filter((value, index) => values.indexOf(value) < index);
  for (const value of new Set(duplicates)) report(`${where}: Duplicate value: "${value}"`);
}
