import { validateDriverName } from '../../validation/driver-name.js';
import { cIdentifierProblems, dns1123LabelProblems, dns1123SubdomainProblems } from '../../validation/names.js';
import { all, eachUnindexed, isSet, noErrors, type Rule, transformed, untilError } from '../../validation/rules.js';
import { format, maxLength, nonEmpty, reject, textThat } from '../../validation/value-rules.js';
import { identifierBytesMax, poolNameBytesMax } from './limits.js';

/** The name of a device, a request or a counter. */
export const label: Rule<string> = format(dns1123LabelProblems);

/** DNS subdomains, separated by slashes. */
export const poolName: Rule<string> = untilError(
  nonEmpty(),
  all(
    maxLength(poolNameBytesMax),
    transformed((name) => name?.split('/'), eachUnindexed(format(dns1123SubdomainProblems))),
  ),
);

const identifier: Rule<string> = all(maxLength(identifierBytesMax), format(cIdentifierProblems));

const withDomain: Rule<string> = all(
  transformed((name) => name?.split('/')[0], untilError(textThat(isSet, 'the domain must not be empty'), validateDriverName)),
  transformed((name) => name?.split('/')[1], untilError(textThat(isSet, 'the name must not be empty'), identifier)),
);

function propertyNameRule(withoutDomain: Rule<string>): Rule<string> {
  return (name = '', path) => {
    const slashes = name.split('/').length - 1;
    // Kubernetes accepts any name with several slashes.
    if (slashes > 1) return noErrors;
    return slashes === 1 ? withDomain(name, path) : withoutDomain(name, path);
  };
}

/** The name of an attribute or capacity: `model` or `example.com/model`. */
export const propertyName = propertyNameRule(identifier);

export const qualifiedPropertyName = propertyNameRule(
  all(identifier, reject('a fully qualified name must be a domain and a name separated by a slash')),
);
