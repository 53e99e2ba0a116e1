import { isRecord } from '@flotilla/api';
import { ConfigError } from '@flotilla/process';

/** The result of checking a value. Undefined if the value is supported. */
export type FieldCheckResult = { readonly ignored: string } | { readonly rejected: string } | undefined;

/**
 * How a kubeadm configuration field is handled. `true` means supported; a string is the reason why it is
 * ignored with a warning; a function decides by the value. Nested rules apply to an object's fields or,
 * wrapped in an array, to those of each list item. A field without a rule is rejected.
 */
type Rule = true | string | ((value: unknown) => FieldCheckResult) | FieldRules | readonly [FieldRules];
export interface FieldRules {
  readonly [field: string]: Rule;
}

/** A rule that accepts empty and false values, and returns `verdict` for all others. */
export function unlessEmpty(verdict: FieldCheckResult): (value: unknown) => FieldCheckResult {
  const isEmpty = (value: unknown): boolean =>
    typeof value === 'object' ? Object.values(value ?? {}).every(isEmpty) : value === false || value === 'false' || value === '';
  return (value) => (isEmpty(value) ? undefined : verdict);
}

/**
 * Turns the result of checking a kubeadm flag or field into a warning or an error.
 * @param subject the flag or field
 * @returns a warning if it is ignored
 * @throws ConfigError if it is rejected
 */
export function applyFieldCheck(subject: string, verdict: FieldCheckResult): readonly string[] {
  if (verdict === undefined) return [];
  if ('rejected' in verdict) throw new ConfigError(`${subject} is not supported: ${verdict.rejected}`);
  return [`${subject} is ignored: ${verdict.ignored}`];
}

/**
 * @returns one warning per ignored field
 * @throws ConfigError for a field that is unknown or unsupported
 */
export function checkDocument(document: Readonly<Record<string, unknown>>, rules: FieldRules, file: string): readonly string[] {
  const named = (path: string) => `field "${path}" of ${String(document['kind'])}`;
  const check = (value: unknown, rule: Rule, path: string): readonly string[] => {
    const subject = `${file}: ${named(path)}`;
    if (rule === true || value === null) return [];
    if (typeof rule === 'string') return applyFieldCheck(subject, { ignored: rule });
    if (typeof rule === 'function') return applyFieldCheck(subject, rule(value));

    if (isList(rule)) {
      if (!Array.isArray(value)) throw new ConfigError(`${subject} must be a list`);
      return value.flatMap((item, i) => check(item, rule[0], `${path}[${i}]`));
    }

    if (!isRecord(value)) throw new ConfigError(`${subject} must be an object`);
    return Object.entries(value).flatMap(([field, inner]) => {
      const innerPath = path === '' ? field : `${path}.${field}`;
      const innerRule = Object.hasOwn(rule, field) ? rule[field] : undefined;
      if (innerRule === undefined)
        throw new ConfigError(`${file}: unknown ${named(innerPath)}; want ${Object.keys(rule).join(', ')}`);
      return check(inner, innerRule, innerPath);
    });
  };

  return check(document, { apiVersion: true, kind: true, ...rules }, '');
}

function isList(rule: FieldRules | readonly [FieldRules]): rule is readonly [FieldRules] {
  return Array.isArray(rule);
}
