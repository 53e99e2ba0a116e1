import { eachKeyed, fields, type Rule } from '../../validation/rules.js';
import { nonEmpty } from '../../validation/value-rules.js';

/** Every condition has a type of its own. */
export const validateConditions: Rule<readonly { readonly type?: string | undefined }[]> = eachKeyed((unique) =>
  fields({ type: [unique, nonEmpty()] }),
);
