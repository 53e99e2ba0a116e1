/**
 * Name validation, with the messages of k8s.io/apimachinery's validation package. Each function
 * returns a list of messages, which is empty for a valid value.
 */

const label = '[a-z0-9]([-a-z0-9]*[a-z0-9])?';
const subdomain = `${label}(\\.${label})*`;
const qualified = '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]';

/** Length errors say `bytes` for label keys and values, and `characters` for other names. */
type LengthUnit = 'bytes' | 'characters';

const labelMax = 63;
const subdomainMax = 253;

export function dns1123LabelProblems(value: string): string[] {
  if (value.includes('.') && matches(value, subdomain)) return [...lengthProblems(value, labelMax), 'must not contain dots'];
  return [
    ...lengthProblems(value, labelMax),
    ...patternProblems(
      value,
      label,
      "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character",
      ['my-name', '123-abc'],
    ),
  ];
}

export function dns1123SubdomainProblems(value: string): string[] {
  return subdomainProblems(value, 'characters');
}

function subdomainProblems(value: string, unit: LengthUnit): string[] {
  return [
    ...lengthProblems(value, subdomainMax, unit),
    ...patternProblems(
      value,
      subdomain,
      "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character",
      ['example.com'],
    ),
  ];
}

export function dns1035LabelProblems(value: string): string[] {
  return [
    ...lengthProblems(value, labelMax),
    ...patternProblems(
      value,
      '[a-z]([-a-z0-9]*[a-z0-9])?',
      "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character",
      ['my-name', 'abc-123'],
    ),
  ];
}

/** Validates a qualified name, `[prefix/]name`, such as a label or annotation key. */
export function qualifiedNameProblems(value: string): string[] {
  if (value.length <= labelMax && matches(value, qualified)) return []; // the common case: valid, without a prefix
  const parts = value.split('/');
  const name = parts.at(-1) ?? '';
  const problems: string[] = [];
  if (parts.length > 2) {
    return [
      `a valid label key ${regexText(qualified, "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character", ['MyName', 'my.name', '123-abc'])} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
    ];
  }
  if (parts.length === 2) {
    const prefix = parts[0] ?? '';
    if (prefix === '') problems.push('prefix part must be non-empty');
    else problems.push(...subdomainProblems(prefix, 'bytes').map((problem) => `prefix part ${problem}`));
  }
  if (name === '') problems.push('name part must be non-empty');
  else problems.push(...lengthProblems(name, labelMax, 'bytes').map((problem) => `name part ${problem}`));
  return [
    ...problems,
    ...patternProblems(
      name,
      qualified,
      "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
      ['MyName', 'my.name', '123-abc'],
    ).map((problem) => `name part ${problem}`),
  ];
}

export function labelValueProblems(value: string): string[] {
  return [
    ...lengthProblems(value, labelMax, 'bytes'),
    ...patternProblems(
      value,
      `(${qualified})?`,
      "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
      ['MyValue', 'my_value', '12345'],
    ),
  ];
}

/** Validates a data key of a ConfigMap or Secret. */
export function configKeyProblems(value: string): string[] {
  const problems = [
    ...lengthProblems(value, subdomainMax),
    ...patternProblems(value, '[-._a-zA-Z0-9]+', "a valid config key must consist of alphanumeric characters, '-', '_' or '.'", [
      'key.name',
      'KEY_NAME',
      'key-name',
    ]),
  ];
  if (value === '.') problems.push("must not be '.'");
  else if (value === '..') problems.push("must not be '..'");
  else if (value.startsWith('..')) problems.push("must not start with '..'");
  return problems;
}

/** Validates a port name, as used in a container's `ports` and a Service's `targetPort`. */
export function portNameProblems(value: string): string[] {
  const problems: string[] = [];
  if (value.length > 15) problems.push('must be no more than 15 characters');
  if (!/^[-a-z0-9]+$/.test(value)) problems.push('must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)');
  if (!/[a-z]/.test(value)) problems.push('must contain at least one letter (a-z)');
  if (value.includes('--')) problems.push('must not contain consecutive hyphens');
  if (value.startsWith('-') || value.endsWith('-')) problems.push('must not begin or end with a hyphen');
  return problems;
}

/**
 * Validates an environment variable name. As in Kubernetes 1.34 and later, any printable ASCII character
 * except `=` is allowed.
 */
export function envVarNameProblems(value: string): string[] {
  return /^[ -<>-~]+$/.test(value)
    ? []
    : ["a valid environment variable name must consist only of printable ASCII characters other than '='"];
}

/**
 * Validates a name that only has to be a URL path segment, as for RBAC objects.
 * Unlike in Kubernetes, `.` and `..` are not valid as a `generateName` either.
 */
export function pathSegmentProblems(value: string): string[] {
  if (value === '.' || value === '..') return [`may not be '${value}'`];
  return ['/', '%'].filter((character) => value.includes(character)).map((character) => `may not contain '${character}'`);
}

/** Validates a DNS search domain, whose labels may start with an underscore. */
export function searchDomainProblems(value: string): string[] {
  const part = '_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?';
  return [
    ...lengthProblems(value, subdomainMax),
    ...patternProblems(
      value,
      `${part}(\\.${part})*`,
      "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and must start and end with an alphanumeric character",
      ['example.com'],
    ),
  ];
}

/** Validates a wildcard DNS name, such as `*.example.com`. */
export function wildcardSubdomainProblems(value: string): string[] {
  return [
    ...lengthProblems(value, subdomainMax),
    ...patternProblems(
      value,
      `\\*\\.${subdomain}`,
      "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character",
      ['*.example.com'],
    ),
  ];
}

export function conditionReasonProblems(value: string): string[] {
  const rule =
    "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_'";
  const examples = ['my_name', 'MY_NAME', 'MyName', 'ReasonA,ReasonB', 'ReasonA:ReasonB'];
  return patternProblems(value, '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?', rule, examples);
}

export function httpHeaderNameProblems(value: string): string[] {
  const rule = "a valid HTTP header must consist of alphanumeric characters or '-'";
  return patternProblems(value, '[-A-Za-z0-9]+', rule, ['X-Header-Name']);
}

export function cIdentifierProblems(value: string): string[] {
  const rule =
    "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_'";
  return patternProblems(value, '[A-Za-z_][A-Za-z0-9_]*', rule, ['my_name', 'MY_NAME', 'MyName']);
}

/** Validates a domain with at least three labels, such as `policy.example.com`. */
export function fullyQualifiedNameProblems(value: string): string[] {
  const problems = dns1123SubdomainProblems(value);
  if (problems.length > 0) return [problems.join(',')];
  return value.split('.').length < 3 ? ['should be a domain with at least three segments separated by dots'] : [];
}

/**
 * Replaces a generateName's trailing dash and the character before it with `a`, so that it can be validated
 * as a name. The dash is valid, because a random suffix will follow.
 */
export function maskTrailingDash(name: string): string {
  return name.length > 1 && name.endsWith('-') ? `${name.slice(0, -2)}a` : name;
}

function lengthProblems(value: string, max: number, unit: LengthUnit = 'characters'): string[] {
  return value.length > max ? [`must be no more than ${max} ${unit}`] : [];
}

/** Compiled expressions by pattern. Bounded, because all patterns are constants in this file. */
const expressions = new Map<string, RegExp>();

function patternProblems(value: string, pattern: string, rule: string, examples: readonly string[]): string[] {
  return matches(value, pattern) ? [] : [regexText(pattern, rule, examples)];
}

function matches(value: string, pattern: string): boolean {
  let expression = expressions.get(pattern);
  if (expression === undefined) {
    expression = new RegExp(`^(?:${pattern})$`);
    expressions.set(pattern, expression);
  }
  return expression.test(value);
}

function regexText(pattern: string, rule: string, examples: readonly string[]): string {
  return `${rule} (e.g. ${examples.map((example) => `'${example}'`).join(',  or ')}, regex used for validation is '${pattern}')`;
}
