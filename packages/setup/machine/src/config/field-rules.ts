import { ConfigNode } from '@flotilla/config';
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
  const kind = String(document['kind']);
  const check = (node: ConfigNode, known: FieldRules): readonly string[] =>
    node
      .only(Object.keys(known))
      .names()
      .flatMap((name) => {
        const rule = known[name] ?? true;
        const subject = `${file}: field "${node.pathOf(name)}" of ${kind}`;
        if (rule === true || !node.has(name)) return [];
        if (typeof rule === 'string') return applyFieldCheck(subject, { ignored: rule });
        if (typeof rule === 'function') return applyFieldCheck(subject, rule(node.raw(name)));
        if (!isList(rule)) return check(node.section(name), rule);
        return node.nodes(name, { allowsNull: true }).flatMap((item) => check(item, rule[0]));
      });

  return check(new ConfigNode(document, { name: `${file}: ${kind}` }), { apiVersion: true, kind: true, ...rules });
}

function isList(rule: FieldRules | readonly [FieldRules]): rule is readonly [FieldRules] {
  return Array.isArray(rule);
}
