import type { FieldError, RuleCheck, StructuralSchema } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import {
  adapt,
  CelCostError,
  CelOptional,
  NoSuchOverloadError,
  type Program,
  runtimeCostBudget,
  type Tolerates,
  type Value,
} from '@flotilla/cel';
import { legacyWarning, lenientCel } from '../legacy-behaviors.js';
import { type Finding, findingError, type Outcome } from './rule-errors.js';
import { type Evaluation, evaluationsOf, Site } from './rule-evaluations.js';
import { type BrokenRule, type RuleNode, ruleTree } from './rule-node.js';
import { uncompiledRuleErrors } from './uncompiled-rules.js';

/** The runtime cost that is left. All rules of one object share it. */
interface Budget {
  left: number;
}

interface Report {
  readonly type: Finding['type'];
  readonly error: FieldError;
  /** Whether the client gets a warning in place of a rejection. */
  readonly isForgiven: boolean;
}

/**
 * Compiles a schema's `x-kubernetes-validations` once and returns the function that runs them.
 * @param isLenient whether the cluster keeps the legacy behavior `lenient-cel`
 */
export function ruleCheck(schema: StructuralSchema, isLenient: () => boolean = () => false): RuleCheck {
  const broken: BrokenRule[] = [];
  const root = ruleTree(schema, '', broken);
  if (root === undefined) return () => ({ errors: [], forgiven: [] });

  const check: RuleCheck = (object, old) =>
    bySeverity(runRules(new Site(root, object, old, ''), { left: runtimeCostBudget }, isLenient));
  if (broken.length > 0) check.uncompiled = (object) => uncompiledRuleErrors(root, { ...object, metadata: null });
  return check;
}

/**
 * Runs a schema's CEL rules on its `default` values. Each must pass twice: with `oldSelf` equal to `self`,
 * and without an old value. The field paths of the errors are relative to the schema's root.
 */
export function defaultErrors(root: RuleNode): FieldError[] {
  const budget = { left: runtimeCostBudget };
  // A default that passes only with tolerance is reported for each object that gets it, and not here.
  const failuresAt = (site: Site) => runRules(site, budget, () => true).filter(({ type }) => type !== 'not-portable');

  const reports = defaultSites(root, '').flatMap((site) => {
    const onUpdate = failuresAt(site);
    return onUpdate.length > 0 ? onUpdate : failuresAt(new Site(site.node, site.value, undefined, site.path));
  });
  const { errors, forgiven } = bySeverity(reports);
  return [...errors, ...forgiven];
}

function defaultSites(node: RuleNode, path: string): readonly Site[] {
  const own = new Site(node, node.schema.default, node.schema.default, `${path}.default`);
  const ofItems = node.items === undefined ? [] : defaultSites(node.items, `${path}.items`);
  const ofProperties = [...node.properties].flatMap(([name, property]) => defaultSites(property, `${path}.properties[${name}]`));
  return [own, ...ofItems, ...ofProperties];
}

function bySeverity(reports: readonly Report[]): { errors: FieldError[]; forgiven: FieldError[] } {
  const errors: FieldError[] = [];
  const forgiven: FieldError[] = [];
  for (const { error, isForgiven } of reports) (isForgiven ? forgiven : errors).push(error);
  return { errors, forgiven };
}

/** Runs the evaluations of a value until the budget is spent. The evaluation that spends it reports that. */
function runRules(root: Site, budget: Budget, isLenient: () => boolean): readonly Report[] {
  const reports: Report[] = [];
  for (const evaluation of evaluationsOf(root)) {
    if (budget.left < 0) break;
    const { program, message, usesOldSelf, site } = evaluation;
    const report = (finding: Finding, isForgiven: boolean) =>
      reports.push({ type: finding.type, error: findingError(evaluation, finding), isForgiven });
    // Ratcheting: an update may keep a value that is already stored, except under a transition rule.
    const isRatcheted = () => !usesOldSelf && site.isUnchanged();

    // Ratcheting also covers CEL that Kubernetes would reject, so that an object from before the opt-in can be updated.
    let tolerated: string | undefined;
    const outcome = evaluate(program, evaluation, budget, (difference) => {
      if (isLenient()) tolerated ??= `${difference}; ${legacyWarning(lenientCel)}`;
      else if (isRatcheted()) tolerated ??= difference;
      return tolerated !== undefined;
    });
    if (tolerated !== undefined) report({ type: 'not-portable', difference: tolerated }, true);

    if (outcome.type !== 'value') {
      report({ type: 'not-evaluated', fault: outcome }, false);
    } else if (outcome.value !== true) {
      const explanation = message && evaluate(message, evaluation, budget, isLenient);
      report({ type: 'violated', explanation }, isRatcheted());
    }
  }
  return reports;
}

/** Charges an expression to the budget. One that exceeds the limit for a single expression spends the whole budget. */
function evaluate(program: Program, evaluation: Evaluation, budget: Budget, tolerates: Tolerates): Outcome {
  const variables = (name: string) => variableOf(evaluation, name);
  const budgetSpent = { type: 'budget-spent', cause: '' } as const;
  try {
    const value = program.evaluate(variables, (units) => (budget.left -= units), undefined, tolerates);
    return budget.left < 0 ? budgetSpent : { type: 'value', value };
  } catch (error) {
    if (budget.left < 0) return budgetSpent;
    const cause = errorMessage(error);
    if (!(error instanceof CelCostError)) return { type: error instanceof NoSuchOverloadError ? 'no-overload' : 'other', cause };
    budget.left = -1;
    return { type: 'too-costly', cause };
  }
}

function variableOf({ rule, site }: Evaluation, name: string): Value {
  const { type } = site.node;
  if (name === 'self') return adapt(site.value, type);
  if (name !== 'oldSelf') return null;
  if (rule.optionalOldSelf !== true) return adapt(site.old, type);
  return site.hasOld ? new CelOptional(adapt(site.old, type)) : CelOptional.none;
}
