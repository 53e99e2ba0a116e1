/**
 * The formats of names, with Kubernetes' messages. Each export returns a list of messages, which is empty for a valid value.
 * A format is a list of requirements, and reports all that a value misses.
 */

type Format = (value: string) => string[];

interface Requirement {
  readonly holds: (text: string) => boolean;
  readonly message: string;
}

function formatOf(...requirements: readonly Requirement[]): Format {
  return (value) => {
    const problems: string[] = [];
    for (const { holds, message } of requirements) {
      if (!holds(value)) problems.push(message);
    }
    return problems;
  };
}

/** Length errors say `bytes` for label keys and values, and `characters` for other names. */
function upTo(max: number, unit: 'bytes' | 'characters' = 'characters'): Requirement {
  return { holds: (text) => text.length <= max, message: `must be no more than ${max} ${unit}` };
}

function having(pattern: RegExp, message: string): Requirement {
  return { holds: (text) => pattern.test(text), message };
}

function lacking(pattern: RegExp, message: string): Requirement {
  return { holds: (text) => !pattern.test(text), message };
}

/** The whole text must match the pattern, which the message shows after the description and the examples. */
function syntax(pattern: string, description: string, ...examples: readonly string[]): Requirement {
  const shown = examples.map((example) => `'${example}'`).join(',  or ');
  return having(new RegExp(`^(?:${pattern})$`), `${description} (e.g. ${shown}, regex used for validation is '${pattern}')`);
}

const labelMax = 63;
const subdomainMax = 253;
const label = '[a-z0-9]([-a-z0-9]*[a-z0-9])?';
const subdomain = `${label}(\\.${label})*`;
const searchLabel = '_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?';
const word = '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]';
const alphanumericEnds = 'and must start and end with an alphanumeric character';

const subdomainSyntax = syntax(
  subdomain,
  `a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', ${alphanumericEnds}`,
  'example.com',
);
const labelSyntax = syntax(
  label,
  `a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', ${alphanumericEnds}`,
  'my-name',
  '123-abc',
);

export const dns1123SubdomainProblems: Format = formatOf(upTo(subdomainMax), subdomainSyntax);

/** A text whose only fault is its dots gets a shorter message. */
export const dns1123LabelProblems: Format = formatOf(
  upTo(labelMax),
  { holds: subdomainSyntax.holds, message: labelSyntax.message },
  { holds: (text) => !text.includes('.') || !subdomainSyntax.holds(text), message: 'must not contain dots' },
);

export const dns1035LabelProblems: Format = formatOf(
  upTo(labelMax),
  syntax(
    '[a-z]([-a-z0-9]*[a-z0-9])?',
    "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character",
    'my-name',
    'abc-123',
  ),
);

/** A DNS search domain, whose labels may start with an underscore. */
export const searchDomainProblems: Format = formatOf(
  upTo(subdomainMax),
  syntax(
    `${searchLabel}(\\.${searchLabel})*`,
    `a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', ${alphanumericEnds}`,
    'example.com',
  ),
);

/** A wildcard DNS name, such as `*.example.com`. */
export const wildcardSubdomainProblems: Format = formatOf(
  upTo(subdomainMax),
  syntax(
    `\\*\\.${subdomain}`,
    "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character",
    '*.example.com',
  ),
);

/** A domain with at least three labels, such as `policy.example.com`. */
export function fullyQualifiedNameProblems(value: string): string[] {
  const problems = dns1123SubdomainProblems(value);
  if (problems.length > 0) return [problems.join(',')];
  return value.split('.').length < 3 ? ['should be a domain with at least three segments separated by dots'] : [];
}

const wordDescription = `consist of alphanumeric characters, '-', '_' or '.', ${alphanumericEnds}`;
const wordSyntax = syntax(word, `must ${wordDescription}`, 'MyName', 'my.name', '123-abc');
const filled: Requirement = { holds: (text) => text !== '', message: 'must be non-empty' };

function partFormat(part: string, ...requirements: readonly Requirement[]): Format {
  return formatOf(...requirements.map(({ holds, message }) => ({ holds, message: `${part} part ${message}` })));
}

const keyName = partFormat('name', filled, upTo(labelMax, 'bytes'), wordSyntax);
const keyPrefix = partFormat('prefix', filled, upTo(subdomainMax, 'bytes'), {
  holds: (text) => text === '' || subdomainSyntax.holds(text),
  message: subdomainSyntax.message,
});
const severalSlashes = `a valid label key ${wordSyntax.message} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`;

/** A qualified name, `[prefix/]name`, such as a label or annotation key. */
export function qualifiedNameProblems(value: string): string[] {
  const slash = value.indexOf('/');
  if (slash === -1) return keyName(value);
  if (slash !== value.lastIndexOf('/')) return [severalSlashes];
  return [...keyPrefix(value.slice(0, slash)), ...keyName(value.slice(slash + 1))];
}

export const labelValueProblems: Format = formatOf(
  upTo(labelMax, 'bytes'),
  syntax(`(${word})?`, `a valid label must be an empty string or ${wordDescription}`, 'MyValue', 'my_value', '12345'),
);

/** A data key of a ConfigMap or Secret. */
export const configKeyProblems: Format = formatOf(
  upTo(subdomainMax),
  syntax(
    '[-._a-zA-Z0-9]+',
    "a valid config key must consist of alphanumeric characters, '-', '_' or '.'",
    'key.name',
    'KEY_NAME',
    'key-name',
  ),
  lacking(/^\.$/, "must not be '.'"),
  lacking(/^\.\.$/, "must not be '..'"),
  lacking(/^\.\../s, "must not start with '..'"),
);

/** A port name, as used in a container's `ports` and a Service's `targetPort`. */
export const portNameProblems: Format = formatOf(
  upTo(15),
  having(/^[-a-z0-9]+$/, 'must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)'),
  having(/[a-z]/, 'must contain at least one letter (a-z)'),
  lacking(/--/, 'must not contain consecutive hyphens'),
  lacking(/^-|-$/, 'must not begin or end with a hyphen'),
);

/** An environment variable name. As in Kubernetes 1.34 and later, any printable ASCII character except `=` is allowed. */
export const envVarNameProblems: Format = formatOf(
  having(/^[ -<>-~]+$/, "a valid environment variable name must consist only of printable ASCII characters other than '='"),
);

/**
 * A name that only has to be a URL path segment, as for RBAC objects.
 * Unlike in Kubernetes, `.` and `..` are not valid as a `generateName` either.
 */
export const pathSegmentProblems: Format = formatOf(
  lacking(/^\.$/, "may not be '.'"),
  lacking(/^\.\.$/, "may not be '..'"),
  lacking(/\//, "may not contain '/'"),
  lacking(/%/, "may not contain '%'"),
);

export const conditionReasonProblems: Format = formatOf(
  syntax(
    '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?',
    "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_'",
    'my_name',
    'MY_NAME',
    'MyName',
    'ReasonA,ReasonB',
    'ReasonA:ReasonB',
  ),
);

export const httpHeaderNameProblems: Format = formatOf(
  syntax('[-A-Za-z0-9]+', "a valid HTTP header must consist of alphanumeric characters or '-'", 'X-Header-Name'),
);

export const cIdentifierProblems: Format = formatOf(
  syntax(
    '[A-Za-z_][A-Za-z0-9_]*',
    "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_'",
    'my_name',
    'MY_NAME',
    'MyName',
  ),
);

/**
 * Replaces a generateName's trailing dash and the character before it with `a`, so that it can be validated
 * as a name. The dash is valid, because a random suffix will follow.
 */
export function maskTrailingDash(name: string): string {
  return name.length > 1 && name.endsWith('-') ? `${name.slice(0, -2)}a` : name;
}
