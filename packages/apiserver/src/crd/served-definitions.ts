import {
  type CustomResourceDefinition,
  type Definition,
  type Draft,
  definitions,
  equalJson,
  type FieldError,
  invalid,
  kinds,
  ruleForm,
  type StructuralSchema,
  schemasOf,
} from '@flotilla/api';
import { costErrors } from './rule-costs.js';
import { type BrokenRule, ruleTree } from './rule-node.js';

/** The built-in kinds, with CRD validation extended to compile CEL rules. */
export const servedDefinitions: readonly Definition[] = definitions.map((definition) =>
  definition.group === kinds.customResourceDefinitions.group && definition.kind === kinds.customResourceDefinitions.kind
    ? withRules(definition)
    : definition,
);

/** CEL rules assume a valid schema, so they are compiled only if it has no other errors. */
function withRules(definition: Definition): Definition {
  return {
    ...definition,
    validate(draft, old) {
      const errors = definition.validate?.(draft, old) ?? [];
      const { spec } = draft as Draft<CustomResourceDefinition>; // the type of this resource
      const before = schemasOf((old as CustomResourceDefinition | undefined)?.spec.versions ?? []);
      const broken = schemasOf(spec?.versions ?? []).flatMap((placed) => {
        if (errors.some(({ field }) => field === 'spec.versions' || field.startsWith(placed.path))) return [];
        const unchanged = before.some(({ version, schema }) => version === placed.version && equalJson(schema, placed.schema));
        return brokenRules(placed.path, placed.schema, unchanged);
      });
      return [...errors, ...broken];
    },
  };
}

function brokenRules(path: string, schema: StructuralSchema, unchanged: boolean): FieldError[] {
  const broken: BrokenRule[] = [];
  const rules = ruleTree(schema, path, broken);
  const errors = broken.map((found) => invalid(found.path, blamed(found.path, found.rule), found.detail));
  return rules === undefined ? errors : [...errors, ...costErrors(rules, path, unchanged)];
}

/**
 * The bad value to report. Like Kubernetes, prints the whole rule as a Go struct, except in errors
 * about `optionalOldSelf`.
 */
function blamed(path: string, rule: BrokenRule['rule']): unknown {
  if (path.endsWith('.optionalOldSelf')) return rule.optionalOldSelf;
  return ruleForm(rule);
}
