import { duplicate, type FieldError, notSupported } from '../errors/field-error.js';

/**
 * A rule says what a valid value looks like. The functions here combine rules into a tree with the shape of the object,
 * and keep track of field paths. `value-rules.ts` has the leaves. Errors are reported in the order in which rules are written.
 *
 * An absent value counts as its zero value (`''`, `0`, `[]` or `{}`), unless its rules are inside `optional`.
 */
export type Rule<T> = (value: T | undefined, path: string) => readonly FieldError[];

/** Several rules for one value. Its type comes from where the rules are used, not from the rules. */
type Rules<T> = readonly Rule<NoInfer<T>>[];
type OneOrMore<T> = Rule<T> | readonly Rule<T>[];
type FieldRules<T> = { readonly [K in keyof T]?: OneOrMore<NonNullable<T[K]>> };

/** Shared by all rules, so that a valid object allocates no lists. */
export const noErrors: readonly FieldError[] = [];

/** The rules that accept an absent value. `fields` does not call them for absent fields, which are most of a pod's. */
const acceptingAbsence = new WeakSet<Rule<never>>();

/** Applies every rule. */
export function all<T>(...rules: Rules<T>): Rule<T> {
  const [only] = rules;
  if (only !== undefined && rules.length === 1) return only;

  return (value, path) => {
    let errors: FieldError[] | undefined;
    for (const rule of rules) errors = append(errors, rule(value, path));
    return errors ?? noErrors;
  };
}

/** Applies the rules until one fails, so each rule may assume that those before it hold. */
export function untilError<T>(...rules: Rules<T>): Rule<T> {
  return (value, path) => {
    for (const rule of rules) {
      const errors = rule(value, path);
      if (errors.length > 0) return errors;
    }
    return noErrors;
  };
}

/** Applies rules to the fields of an object. */
export function fields<T>(rules: NoInfer<FieldRules<T>>): Rule<T> {
  const table = tableOf<T>(rules);
  return (object, path) => {
    let errors: FieldError[] | undefined;
    for (const { name, suffix, rule, isOptional } of table) {
      const value = object?.[name];
      if (value === undefined && isOptional) continue;
      errors = append(errors, rule(value, pathOf(path, suffix)));
    }
    return errors ?? noErrors;
  };
}

/** Applies rules to each item of a list. */
export function each<L extends readonly unknown[]>(...rules: Rules<L[number]>): Rule<L> {
  const rule = combine(rules);
  return markOptional((items, path) => {
    if (items === undefined) return noErrors;
    let errors: FieldError[] | undefined;
    for (let index = 0; index < items.length; index++) errors = append(errors, rule(items[index], `${path}[${index}]`));
    return errors ?? noErrors;
  });
}

/** Like `each`, but the paths have no index, as Kubernetes reports the items of some lists. */
export function eachUnindexed<L extends readonly unknown[]>(...rules: Rules<L[number]>): Rule<L> {
  const rule = combine(rules);
  return markOptional((items, path) => {
    let errors: FieldError[] | undefined;
    for (const item of items ?? []) errors = append(errors, rule(item, path));
    return errors ?? noErrors;
  });
}

export type StringMap = Readonly<Record<string, string | undefined>>;

/** Applies checks to each entry of a map. They get the map's path, because kinds differ in how they print a key. */
export function mapEntries(
  ...checks: readonly ((key: string, value: string | undefined, path: string) => readonly FieldError[])[]
): Rule<StringMap> {
  return markOptional((map, path) => {
    let errors: FieldError[] | undefined;
    for (const [key, value] of Object.entries(map ?? {})) {
      for (const check of checks) errors = append(errors, check(key, value, path));
    }
    return errors ?? noErrors;
  });
}

/**
 * Like `each`, for a list whose items have a key.
 * @param describe returns the rules of an item, with `unique` among the rules of its key
 * @param onRepeat applies to a key that an earlier item has too
 */
export function eachKeyed<L extends readonly unknown[]>(
  describe: (unique: Rule<string | number>) => OneOrMore<NoInfer<L>[number]>,
  onRepeat: Rule<string | number> = (key, path) => [duplicate(path, key)],
): Rule<L> {
  // One set serves all lists, because rules are synchronous and none contains itself.
  const seen = new Set<string | number>();
  const unique: Rule<string | number> = (key = '', path) => {
    if (seen.has(key)) return onRepeat(key, path);
    seen.add(key);
    return noErrors;
  };
  const rule = each<L>(combine(describe(unique)));

  return markOptional((items, path) => {
    try {
      return rule(items, path);
    } finally {
      if (seen.size > 0) seen.clear();
    }
  });
}

/**
 * For fields that exclude each other: applies the rules of the first one that is present.
 * @param errors `none` applies to an object without any of the fields, and `extra` to each field after the first
 */
export function alternatives<T>(
  rules: NoInfer<FieldRules<T>>,
  errors: { readonly none?: Rule<unknown>; readonly extra?: Rule<unknown> } = {},
): Rule<T> {
  const table = tableOf<T>(rules);
  const { none = all(), extra = all() } = errors;

  return (object, path) => {
    let found: readonly FieldError[] | undefined;
    for (const { name, suffix, rule } of table) {
      const value = object?.[name];
      if (value === undefined) continue;
      const at = pathOf(path, suffix);
      found = found === undefined ? rule(value, at) : found.concat(extra(value, at));
    }
    return found ?? none(object, path);
  };
}

/** Skips the rules if the value is absent. */
export function optional<T>(...rules: Rules<T>): Rule<T> {
  const rule = combine(rules);
  return markOptional((value, path) => (value === undefined ? noErrors : rule(value, path)));
}

/** Skips the rules if the value is absent, an empty string or an empty list. */
export function unlessEmpty<T>(...rules: Rules<T>): Rule<T> {
  const rule = combine(rules);
  return markOptional((value, path) => (isSet(value) ? rule(value, path) : noErrors));
}

/** Whether a value is present, and neither an empty string nor an empty list. */
export function isSet(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : value !== undefined && value !== '';
}

/** Applies the rules to an object that meets a condition. */
export function when<T>(applies: (object: Partial<NoInfer<T>>) => boolean, ...rules: Rules<T>): Rule<T> {
  const rule = combine(rules);
  return (object, path) => (applies(object ?? {}) ? rule(object, path) : noErrors);
}

/**
 * Chooses an object's rules by the value of one field.
 * @param otherwise applies if `table` lacks the value. By default, it reports the value as unsupported.
 */
export function cases<T>(
  name: keyof NoInfer<T> & string,
  table: Readonly<Record<string, OneOrMore<NoInfer<T>>>>,
  otherwise?: Rule<NoInfer<T>>,
): Rule<T> {
  const rules = new Map<unknown, Rule<T>>(Object.entries(table).map(([value, ofCase]) => [value, combine(ofCase)]));
  return (object, path) => {
    const value = object?.[name] ?? '';
    const rule = rules.get(value) ?? otherwise;
    return rule === undefined ? [notSupported(pathOf(path, `.${name}`), value, Object.keys(table))] : rule(object, path);
  };
}

/** Builds rules from the object itself, for fields that depend on each other. Prefer `when` on hot paths: this builds on every call. */
export function derived<T>(describe: (object: Partial<NoInfer<T>>) => OneOrMore<NoInfer<T>>): Rule<T> {
  return (object, path) => combine(describe(object ?? {}))(object, path);
}

/** Replaces the last field name or index of the path, for errors that Kubernetes reports elsewhere. `''` means the parent. */
export function reportedAt<T>(replacement: string, ...rules: Rules<T>): Rule<T> {
  const rule = combine(rules);
  return (value, path) => {
    const end = path.lastIndexOf(path.endsWith(']') ? '[' : '.');
    return rule(value, pathOf(path.slice(0, Math.max(end, 0)), replacement));
  };
}

/** Turns a function that takes the path first, such as `validateIp`, into a rule for a string. */
export function textRule(validate: (path: string, text: string) => readonly FieldError[]): Rule<string> {
  return (text, path) => validate(path, text ?? '');
}

/** Appends a suffix such as `.name`. The fields at the root of an object have no leading dot. */
function pathOf(parent: string, suffix: string): string {
  return parent === '' ? suffix.slice(1) : parent + suffix;
}

function markOptional<T>(rule: Rule<T>): Rule<T> {
  acceptingAbsence.add(rule);
  return rule;
}

interface FieldEntry<T> {
  readonly name: keyof T & string;
  readonly suffix: string;
  readonly rule: Rule<unknown>;
  readonly isOptional: boolean;
}

function tableOf<T>(rules: FieldRules<T>): FieldEntry<T>[] {
  // The cast is safe, because `FieldRules` pairs each field with rules for its type.
  const entries = Object.entries(rules) as [keyof T & string, OneOrMore<unknown>][];
  return entries.map(([name, ofField]) => {
    const rule = combine(ofField);
    return { name, suffix: `.${name}`, rule, isOptional: acceptingAbsence.has(rule) };
  });
}

function combine<T>(rules: OneOrMore<T>): Rule<T> {
  return typeof rules === 'function' ? rules : all(...rules);
}

function append(errors: FieldError[] | undefined, more: readonly FieldError[]): FieldError[] | undefined {
  if (more.length === 0) return errors;
  const result = errors ?? [];
  for (const error of more) result.push(error);
  return result;
}
