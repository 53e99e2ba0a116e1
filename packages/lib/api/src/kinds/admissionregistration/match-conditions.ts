import type { MatchCondition } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { qualifiedNameProblems } from '../../validation/names.js';
import { all, eachKeyed, fields, type Rule, unlessEmpty } from '../../validation/rules.js';
import { maxItems, nonBlank, requiredFormat } from '../../validation/value-rules.js';

/** The number of match conditions is limited, because each is evaluated on every request. */
const conditionsMax = 64;

/** Their CEL expressions are not compiled here. */
export const matchConditions: Rule<readonly Draft<MatchCondition>[]> = all(
  maxItems(conditionsMax),
  eachKeyed((unique) => fields({ expression: nonBlank(), name: [requiredFormat(qualifiedNameProblems), unlessEmpty(unique)] })),
);
