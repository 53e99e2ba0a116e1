import { defined, type Random, randomInt } from '@flotilla/base';

export function pick<T>(random: Random, choices: readonly T[]): T {
  return defined(choices[randomInt(random, 0, choices.length)], 'there is a choice');
}
