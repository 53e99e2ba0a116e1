import { dns1123LabelProblems, dns1123SubdomainProblems } from '../../validation/names.js';
import { all, type Rule, transformed, untilError } from '../../validation/rules.js';
import { format, maxLength, nonEmpty, textThat } from '../../validation/value-rules.js';

const domainMax = 253;
/** The maximum length of the path in a signer name, which leaves room for `<namespace>.<object name>`. */
const pathMax = 63 + 1 + 253;

/** Checks the dot-separated labels of a text, and reports the first invalid one. */
function labelsIn(problemsOfLabel: (label: string) => readonly string[]): Rule<string> {
  return format((text) => {
    for (const label of text.split('.')) {
      const problems = problemsOfLabel(label);
      if (problems.length > 0) return problems.map((problem) => `validating label ${JSON.stringify(label)}: ${problem}`);
    }
    return [];
  });
}

const domain: Rule<string> = all(
  maxLength(domainMax),
  labelsIn(dns1123LabelProblems),
  textThat((text) => text.includes('.'), 'should be a domain with at least two segments separated by dots'),
);

/** A signer's name is a domain and a path, such as `example.com/client`. */
export const signerName: Rule<string> = untilError(
  nonEmpty(),
  textThat(
    (name) => name.split('/').length === 2,
    "must be a fully qualified domain and path of the form 'example.com/signer-name'",
  ),
  all(
    transformed((name) => name?.split('/')[0], domain),
    transformed((name) => name?.split('/')[1], labelsIn(dns1123SubdomainProblems)),
    maxLength(domainMax + 1 + pathMax),
  ),
);
