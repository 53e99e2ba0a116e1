import { parseInteger } from '@flotilla/process';
import { InvalidArgumentError, Option } from 'commander';

export function integerOption(name: string, description: string, byDefault: number, min = 1): Option {
  return new Option(`--${name} <integer>`, description).argParser((text) => parseInteger(text, { min })).default(byDefault);
}

export function integersOption(name: string, description: string, byDefault: readonly number[]): Option {
  const parse = (text: string) => text.split(',').map((item) => parseInteger(item, { min: 1 }));
  return new Option(`--${name} <integers>`, description).argParser(parse).default(byDefault, byDefault.join());
}

/** A comma-separated selection of `known`; all of them by default. */
export function namesOption(name: string, description: string, known: readonly string[]): Option {
  const parse = (text: string) => {
    const names = text.split(',');
    const unknown = names.find((item) => !known.includes(item));
    if (unknown !== undefined) throw new InvalidArgumentError(`"${unknown}" is not one of ${known.join(', ')}`);
    return names;
  };
  return new Option(`--${name} <names>`, `${description}: ${known.join(', ')}`).argParser(parse).default(known, 'all');
}

/** Declares an option that selects matching names from `known`, by default all. */
export function matchingOption(known: readonly string[]): Option {
  const parse = (text: string) => {
    const expression = parseExpression(text);
    const names = known.filter((name) => expression.test(name));
    if (names.length === 0) throw new InvalidArgumentError('no scenario matches; --help lists them');
    return names;
  };
  return new Option('--only <expression>', `run the scenarios whose name matches: ${known.join(', ')}`)
    .argParser(parse)
    .default(known, 'all');
}

export const secondsOption = (description: string): Option =>
  new Option('--seconds <number>', description).argParser(parsePositive).default(3);

export const roundsOption = (byDefault = 3): Option =>
  integerOption('rounds', 'rounds, of which the median is reported', byDefault);

export const outputOption = (): Option => new Option('-o, --output <format>', 'output format').choices(['json']);

function parsePositive(text: string): number {
  const value = Number(text);
  if (!Number.isFinite(value) || value <= 0) throw new InvalidArgumentError(`"${text}" is not a positive number`);
  return value;
}

export function parseExpression(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch {
    throw new InvalidArgumentError('it is not a regular expression');
  }
}
