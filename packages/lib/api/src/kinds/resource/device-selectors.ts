import type { DeviceSelector } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { fields, type Rule } from '../../validation/rules.js';
import { maxBytes, present } from '../../validation/value-rules.js';
import { boundedList } from './collections.js';
import { selectorsMax } from './limits.js';

const expressionBytesMax = 10 * 1024;

/** Their CEL expressions are not compiled here. */
export const deviceSelectors: Rule<readonly Draft<DeviceSelector>[]> = boundedList(
  selectorsMax,
  fields({ cel: [present(), fields({ expression: maxBytes(expressionBytesMax) })] }),
);
