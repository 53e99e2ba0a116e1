import { type Random, randomSuffix } from '@flotilla/base';

const suffixLength = 5;
/** Limits `generateName`, so that the generated name fits into a DNS label. */
const baseLengthMax = 63 - suffixLength;

export function generateName(base: string, random: Random): string {
  return base.slice(0, baseLengthMax) + randomSuffix(random, suffixLength);
}
