import {
  type Definition,
  type ExpressionWarning,
  groupVersionKindText,
  parseApiVersion,
  type RuleWithOperations,
  type ValidatingAdmissionPolicySpec,
} from '@flotilla/api';
import { type CelType, celTypes, modelType, structuralType } from '@flotilla/cel';
import type { Catalogue } from '../../catalogue/catalogue.js';
import { admissionVariables } from '../matching/admission-variables.js';
import { compileExpression } from '../matching/evaluation.js';
import { composeVariables } from './composition.js';

/** The maximum number of kinds that a policy is type-checked against. Kubernetes applies this limit to each rule. */
const typesMax = 10;

/**
 * Type-checks a policy's expressions against the kinds that it matches. The results are only
 * warnings, because objects are dynamically typed during admission.
 */
export function typeWarnings(spec: ValidatingAdmissionPolicySpec, catalogue: Catalogue): readonly ExpressionWarning[] {
  const types = typesToCheck(spec.matchConstraints?.resourceRules ?? [], catalogue);
  const params = paramsType(spec, catalogue);
  return (spec.validations ?? []).flatMap(({ expression, messageExpression = '' }, index) => {
    const check = (field: string, source: string): ExpressionWarning[] => {
      const warning = source === '' ? '' : warningOf(source, spec, types, params);
      return warning === '' ? [] : [{ fieldRef: `spec.validations[${index}].${field}`, warning }];
    };
    return [...check('expression', expression), ...check('messageExpression', messageExpression)];
  });
}

function warningOf(
  source: string,
  spec: ValidatingAdmissionPolicySpec,
  types: readonly Definition[],
  params: CelType | undefined,
): string {
  const messages = types.flatMap((definition) => {
    const object = typeOfKind(definition);
    if (object === undefined) return [];
    const declared = admissionVariables({ object, params, authorizer: true });
    const variables = composeVariables(spec, declared).type;
    const compiled = compileExpression(source, new Map([...declared, ['variables', variables] as const]));
    if (!('problem' in compiled)) return [];
    return [`${groupVersionKindText(definition)}: ${compiled.problem.replace(/^compilation failed: /, '')}\n`];
  });
  return messages.join('\n');
}

function typeOfKind({ schema, model }: Definition): CelType | undefined {
  return schema === undefined ? modelType(model) : structuralType({ ...schema }, true);
}

function paramsType({ paramKind }: ValidatingAdmissionPolicySpec, catalogue: Catalogue): CelType | undefined {
  if (paramKind === undefined) return undefined;
  const definition = catalogue.ofKind({ ...parseApiVersion(paramKind.apiVersion ?? ''), kind: paramKind.kind ?? '' });
  return (definition === undefined ? undefined : typeOfKind(definition)) ?? celTypes.dyn;
}

/**
 * Returns the kinds that the rules name. Wildcards are skipped, because any new kind may
 * match them.
 */
function typesToCheck(rules: readonly RuleWithOperations[], { definitions }: Catalogue): readonly Definition[] {
  const named = definitions.filter((definition) => rules.some((rule) => names(rule, definition)));
  const key = (definition: Definition) => `${definition.group} ${definition.version} ${definition.kind}`;
  return named.sort((a, b) => (key(a) < key(b) ? -1 : 1)).slice(0, typesMax);
}

function names({ apiGroups = [], apiVersions = [], resources = [] }: RuleWithOperations, definition: Definition): boolean {
  if ([...apiGroups, ...apiVersions].some((text) => text.includes('*'))) return false;
  return (
    apiGroups.includes(definition.group) && apiVersions.includes(definition.version) && resources.includes(definition.plural)
  );
}
