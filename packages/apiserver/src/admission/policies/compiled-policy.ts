import type { KubernetesObject, ValidatingAdmissionPolicy, ValidatingAdmissionPolicySpec } from '@flotilla/api';
import { type CelType, celTypes, type ObjectType } from '@flotilla/cel';
import { admissionVariables } from '../matching/admission-variables.js';
import { type Compiled, compileExpression } from '../matching/evaluation.js';
import { type Conditions, compileConditions } from '../matching/match-conditions.js';

/** A compiled ValidatingAdmissionPolicy. Compilation errors are reported at evaluation time. */
export interface CompiledPolicy {
  readonly name: string;
  readonly spec: ValidatingAdmissionPolicySpec;
  readonly conditions: Conditions;
  /** By name. Each variable can refer to the earlier ones. */
  readonly variables: ReadonlyMap<string, Compiled>;
  readonly variablesType: CelType;
  readonly validations: readonly Compiled[];
  /** The `messageExpression` of each validation, at the same index; undefined if it has none. */
  readonly messages: readonly (Compiled | undefined)[];
  readonly auditAnnotations: readonly Compiled[];
}

export function compilePolicy(object: KubernetesObject): CompiledPolicy {
  // The queried resource determines the type.
  const { metadata, spec = {} } = object as ValidatingAdmissionPolicy;
  return { name: metadata?.name ?? '', spec, ...compileSpec(spec) };
}

/** Compiles a policy's expressions. One that does not compile is returned with its error. */
export function compileSpec(spec: ValidatingAdmissionPolicySpec): Omit<CompiledPolicy, 'name' | 'spec'> {
  const params = spec.paramKind === undefined ? undefined : celTypes.dyn;
  const withAuthorizer = admissionVariables({ params, authorizer: true });
  const composed = composeVariables(spec, withAuthorizer);
  const full = new Map([...withAuthorizer, ['variables', composed.type] as const]);
  // Messages and annotations cannot use `authorizer`, so that they do not disclose permissions.
  const shown = new Map([...admissionVariables({ params, authorizer: false }), ['variables', composed.type] as const]);
  const { string, bool } = celTypes;
  return {
    conditions: compileConditions(spec.matchConditions, withAuthorizer),
    variables: composed.compiled,
    variablesType: composed.type,
    validations: (spec.validations ?? []).map(({ expression }) => compileExpression(expression, full, bool)),
    messages: (spec.validations ?? []).map(({ messageExpression = '' }) =>
      messageExpression === '' ? undefined : compileExpression(messageExpression, shown, string),
    ),
    auditAnnotations: (spec.auditAnnotations ?? []).map(({ valueExpression }) =>
      compileExpression(valueExpression, shown, string, celTypes.null),
    ),
  };
}

/** Compiles `spec.variables` in their order: the type of `variables` grows with each. */
export function composeVariables(
  { variables = [] }: ValidatingAdmissionPolicySpec,
  declared: ReadonlyMap<string, CelType>,
): { readonly compiled: ReadonlyMap<string, Compiled>; readonly type: ObjectType } {
  const compiled = new Map<string, Compiled>();
  const types = new Map<string, CelType>();
  const type: ObjectType = {
    kind: 'object',
    name: 'kubernetes.variables',
    field(name) {
      const found = types.get(name);
      return found === undefined ? undefined : { type: found, property: name };
    },
  };
  const scope = new Map([...declared, ['variables', type] as const]);
  for (const { name, expression } of variables) {
    const variable = compileExpression(expression, scope);
    compiled.set(name, variable);
    types.set(name, 'program' in variable ? variable.program.resultType : celTypes.dyn);
  }
  return { compiled, type };
}
