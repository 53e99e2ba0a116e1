import { ConfigError, errorMessage } from '@flotilla/base';
import type { Command } from 'commander';

/** A message about an environment variable, to be logged once the logger exists. */
export interface EnvironmentNotice {
  readonly level: 'info' | 'warn';
  readonly message: string;
  readonly variable: string;
}

/**
 * Sets the options that the command line did not set from environment variables, such as
 * `ETCD_INITIAL_CLUSTER` for `--initial-cluster`. Empty variables count as unset.
 * @param prefix the variables' prefix, without its underscore
 * @throws ConfigError for an invalid value
 */
export function applyEnvironment(
  command: Command,
  prefix: string,
  environment: Readonly<Record<string, string | undefined>>,
): readonly EnvironmentNotice[] {
  const notices: EnvironmentNotice[] = [];
  const optionsByVariable = new Map(
    command.options.map((option) => [`${prefix}_${option.name().toUpperCase().replaceAll('-', '_')}`, option]),
  );
  for (const [variable, value = ''] of Object.entries(environment)) {
    if (!variable.startsWith(`${prefix}_`)) continue;
    const option = optionsByVariable.get(variable);
    const notice = (level: EnvironmentNotice['level'], message: string) => notices.push({ level, message, variable });
    if (option === undefined || value === '') notice('warn', 'unrecognized environment variable');
    else if (command.getOptionValueSource(option.attributeName()) === 'cli') {
      notice('warn', 'environment variable is shadowed by the command-line flag');
    } else {
      try {
        command.setOptionValueWithSource(option.attributeName(), option.parseArg?.(value, undefined) ?? value, 'env');
      } catch (error) {
        throw new ConfigError(`invalid value ${JSON.stringify(value)} for ${variable}: ${errorMessage(error)}`);
      }
      notice('info', 'recognized and used environment variable');
    }
  }
  return notices;
}
