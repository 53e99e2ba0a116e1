import { dns1035LabelProblems } from './names.js';
import { eachKeyed, type Rule, unlessEmpty, untilError } from './rules.js';
import { format, listThat, reject } from './value-rules.js';

const supported = ['v1', 'v1beta1'];

/** The versions of AdmissionReview or ConversionReview that a webhook accepts. */
export const reviewVersions: Rule<readonly string[]> = unlessEmpty(
  eachKeyed((unique) => untilError(unique, format(dns1035LabelProblems)), reject('duplicate version')),
  listThat(
    (versions) => versions.some((version) => supported.includes(version)),
    `must include at least one of ${supported.join(', ')}`,
  ),
);
