import {
  duplicate,
  type FieldError,
  forbidden,
  goQuoted,
  invalid,
  invalidWithoutValue,
  isRecord,
  isUnchanged,
  jsonText,
  type RuleCheck,
  required,
  ruleErrorPath,
  type StructuralSchema,
} from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import {
  adapt,
  CelCostError,
  CelOptional,
  type CelType,
  NoSuchOverloadError,
  type Program,
  runtimeCostBudget,
  type Tolerates,
  type Value,
} from '@flotilla/cel';
import { legacyWarning, lenientCel } from '../legacy-behaviors.js';
import { ruleMessageBytesMax } from '../limits.js';
import type { CompiledRule, Rule } from './rule.js';
import { type BrokenRule, type RuleNode, ruleTree } from './rule-node.js';
import { uncompiledRuleErrors } from './uncompiled-rules.js';

/**
 * Compiles a schema's `x-kubernetes-validations` once and returns the function that runs them.
 * @param isLenient whether the cluster keeps the legacy behavior `lenient-cel`
 */
export function ruleCheck(schema: StructuralSchema, isLenient: () => boolean = () => false): RuleCheck {
  const broken: BrokenRule[] = [];
  const root = ruleTree(schema, '', broken);
  if (root === undefined) return () => ({ errors: [], forgiven: [] });
  const check: RuleCheck = (object, old) => {
    const run = new Run(isLenient);
    run.visit(root, { value: object, old, path: '', unchanged: () => false });
    return run;
  };
  if (broken.length > 0) check.uncompiled = (object) => uncompiledRuleErrors(root, { ...object, metadata: null });
  return check;
}

/**
 * Runs a schema's CEL rules on its `default` values. Each must pass twice: with `oldSelf` equal to `self`,
 * and without an old value. The field paths of the errors are relative to the schema's root.
 */
export function defaultErrors(root: RuleNode): FieldError[] {
  // A default that passes only with tolerance is reported for each object that gets it.
  const run = new Run(() => true, false);
  const failures = () => run.errors.length + run.forgiven.length;
  const check = (node: RuleNode, path: string) => {
    const visit = { value: node.schema.default, path: `${path}.default`, unchanged: () => false };
    const before = failures();
    run.visit(node, { ...visit, old: visit.value });
    if (failures() === before) run.visit(node, { ...visit, old: undefined });
    if (node.items !== undefined) check(node.items, `${path}.items`);
    for (const [name, property] of node.properties) check(property, `${path}.properties[${name}]`);
  };
  check(root, '');
  return [...run.errors, ...run.forgiven];
}

/** One value in a custom resource that CEL rules validate, with its field path and its value before the update. */
interface Visit {
  readonly value: unknown;
  readonly old: unknown;
  readonly path: string;
  /**
   * Returns true if the update left the enclosing value unchanged, so that validation ratcheting applies. It
   * compares the nearest ancestor that has a counterpart in the old object.
   */
  readonly unchanged: () => boolean;
}

/** The validation of one object. All its rules share one runtime cost budget. */
class Run {
  readonly errors: FieldError[] = [];
  readonly forgiven: FieldError[] = [];
  readonly #isLenient: () => boolean;
  readonly #warns: boolean;
  #budget = runtimeCostBudget;

  constructor(isLenient: () => boolean, warns = true) {
    this.#isLenient = isLenient;
    this.#warns = warns;
  }

  visit(node: RuleNode, { value, old, path, unchanged: parentUnchanged }: Visit): void {
    if (value === null || value === undefined || this.#budget < 0) return;
    let same: boolean | undefined;
    const unchanged = old === undefined || old === null ? parentUnchanged : () => (same ??= isUnchanged(node.schema, value, old));
    for (const rule of node.rules) {
      if (this.#budget < 0) return;
      this.#runRule(rule, node, { value, old, path, unchanged });
    }
    if (Array.isArray(value) && node.items !== undefined) this.#visitItems(node, node.items, { value, old, path, unchanged });
    if (isRecord(value)) this.#visitMembers(node, value, { value, old, path, unchanged });
  }

  #visitItems(
    node: RuleNode,
    items: RuleNode,
    { value, old, path, unchanged }: Visit & { readonly value: readonly unknown[] },
  ): void {
    const keys = node.schema['x-kubernetes-list-type'] === 'map' ? (node.schema['x-kubernetes-list-map-keys'] ?? []) : undefined;
    const oldItem = keys === undefined || !Array.isArray(old) ? undefined : itemFinder(old, keys);
    value.forEach((item, index) => {
      const before = oldItem?.(item);
      this.visit(items, { value: item, old: before, path: `${path}[${index}]`, unchanged });
    });
  }

  #visitMembers({ properties, additional }: RuleNode, value: Record<string, unknown>, { old, path, unchanged }: Visit): void {
    for (const name of Object.keys(value)) {
      const before = isRecord(old) && Object.hasOwn(old, name) ? old[name] : undefined;
      const inner = { value: value[name], old: before, unchanged };
      const property = properties.get(name);
      if (property !== undefined) this.visit(property, { ...inner, path: path === '' ? name : `${path}.${name}` });
      else if (additional !== undefined) this.visit(additional, { ...inner, path: `${path}[${name}]` });
    }
  }

  #runRule(compiled: CompiledRule, node: RuleNode, { value, old, path, unchanged }: Visit): void {
    const { rule, usesOldSelf } = compiled;
    const hasOld = old !== undefined && old !== null;
    if (usesOldSelf && !hasOld && rule.optionalOldSelf !== true) return;

    const { type = '' } = node.schema;
    const fail = (detail: string) => this.errors.push(invalid(path === '' ? '<nil>' : path, type, detail));
    // An unchanged value is tolerated too, so that an object from before the opt-in can still be updated.
    let tolerated: string | undefined;
    const result = this.#evaluate(compiled.program, variablesOf(rule, node.type, value, old), (difference) => {
      if (this.#isLenient()) tolerated ??= `${difference}; ${legacyWarning(lenientCel)}`;
      else if (!usesOldSelf && unchanged()) tolerated ??= difference;
      return tolerated !== undefined;
    });
    if (tolerated !== undefined && this.#warns)
      this.forgiven.push(invalid(path || '<nil>', type, `rule ${ruleText(rule)}: ${tolerated}`));

    if ('value' in result && result.value === true) return;
    if ('overBudget' in result) {
      fail('validation failed due to running out of cost budget, no further validation rules will be run');
      return;
    }
    if ('failure' in result) {
      fail(failureText(result.failure, rule));
      return;
    }

    const detail = this.#message(compiled, node.type, value, old) ?? messageOf(rule);
    // Ratcheting: tolerate a failing non-transition rule if the value is unchanged.
    const found = !usesOldSelf && unchanged() ? this.forgiven : this.errors;
    found.push(
      errorOf(rule, fieldOf(path, rule, node.schema), type === 'object' || type === 'array' ? undefined : value, detail),
    );
  }

  #message({ message, rule }: CompiledRule, type: CelType, value: unknown, old: unknown): string | undefined {
    if (message === undefined) return undefined;
    const result = this.#evaluate(message, variablesOf(rule, type, value, old), this.#isLenient);
    const stops = 'no further validation rules will be run';
    if ('overBudget' in result) return `messageExpression evaluation failed due to running out of cost budget, ${stops}`;
    if ('failure' in result && result.failure instanceof CelCostError) {
      return `${stops} due to call cost exceeds limit for messageExpression: ${goQuoted(rule.messageExpression ?? '')}`;
    }
    const text = 'value' in result && typeof result.value === 'string' ? result.value.trim() : '';
    return text === '' || text.includes('\n') || Buffer.byteLength(text) > ruleMessageBytesMax ? undefined : text;
  }

  #evaluate(
    program: Program,
    variables: ReadonlyMap<string, () => Value>,
    tolerates: Tolerates,
  ): { readonly value: Value } | { readonly failure: unknown } | { readonly overBudget: true } {
    let failure: unknown;
    let value: Value = null;
    const activation = (name: string) => variables.get(name)?.() ?? null;
    try {
      value = program.evaluate(activation, (units) => (this.#budget -= units), undefined, tolerates);
    } catch (error) {
      failure = error;
    }
    if (this.#budget < 0) return { overBudget: true };
    if (failure instanceof CelCostError) this.#budget = -1;
    return failure === undefined ? { value } : { failure };
  }
}

function variablesOf(rule: Rule, type: CelType, value: unknown, old: unknown): ReadonlyMap<string, () => Value> {
  const before = () => {
    if (rule.optionalOldSelf !== true) return adapt(old, type);
    return old === undefined || old === null ? CelOptional.none : new CelOptional(adapt(old, type));
  };
  return new Map([
    ['self', () => adapt(value, type)],
    ['oldSelf', before],
  ]);
}

/** Indexes a map list. The returned function finds the first item with the same keys as its argument. */
function itemFinder(items: readonly unknown[], keys: readonly string[]): (item: unknown) => unknown {
  const keyOf = (item: Record<string, unknown>) => jsonText(keys.map((key) => (Object.hasOwn(item, key) ? item[key] : null)));
  const byKey = new Map(
    items
      .filter(isRecord)
      .reverse()
      .map((item) => [keyOf(item), item]),
  );
  return (item) => (isRecord(item) ? byKey.get(keyOf(item)) : undefined);
}

function failureText(error: unknown, rule: Rule): string {
  const text = errorMessage(error);
  if (error instanceof CelCostError) {
    return `'${text}': no further validation rules will be run due to call cost exceeds limit for rule: ${ruleText(rule)}`;
  }
  if (error instanceof NoSuchOverloadError) {
    return `'${text}': call arguments did not match a supported operator, function or macro signature for rule: ${ruleText(rule)}`;
  }
  return `${text} evaluating rule: ${ruleText(rule)}`;
}

function messageOf(rule: Rule): string {
  return rule.message === undefined || rule.message === '' ? `failed rule: ${ruleText(rule)}` : rule.message.trim();
}

function ruleText(rule: Rule): string {
  return (rule.message || rule.rule).trim();
}

function fieldOf(path: string, { fieldPath = '' }: Rule, schema: StructuralSchema): string {
  const below = ruleErrorPath(fieldPath, schema);
  if (path === '') return below === '' ? '<nil>' : below;
  return below === '' ? path : `${path}.${below}`;
}

/**
 * Builds the field error for a failed CEL rule, of the type that the rule's `reason` selects.
 * @param value the bad value to print; undefined for objects and lists, which are not printed
 */
function errorOf(rule: Rule, field: string, value: unknown, detail: string): FieldError {
  switch (rule.reason) {
    case 'FieldValueForbidden':
      return forbidden(field, detail);
    case 'FieldValueRequired':
      return required(field, detail);
    case 'FieldValueDuplicate':
      return value === undefined ? { reason: rule.reason, field, message: 'Duplicate value' } : duplicate(field, value);
    default:
      return value === undefined ? invalidWithoutValue(field, detail) : invalid(field, value, detail);
  }
}
