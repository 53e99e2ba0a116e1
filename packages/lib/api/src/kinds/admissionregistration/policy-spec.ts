import { type Column, textColumn } from '../../columns/column.js';
import { type FieldError, invalid, required } from '../../errors/field-error.js';
import type { MutatingAdmissionPolicySpec, ParamKind, ValidatingAdmissionPolicySpec, Variable } from '../../generated/types.js';
import type { Draft, KubernetesObject } from '../../objects.js';
import { isEmpty, pointsToOneOf } from '../../validation/check.js';
import { dns1035LabelProblems, dns1123SubdomainProblems } from '../../validation/names.js';
import { validateMatchConditions } from './match-conditions.js';
import { defaultMatchResources, failurePolicies, validateMatchResources } from './match-rules.js';

/** The fields that validating and mutating admission policies share. */
type PolicySpec = Pick<ValidatingAdmissionPolicySpec, keyof ValidatingAdmissionPolicySpec & keyof MutatingAdmissionPolicySpec>;

const celReserved = new Set(
  'true false null in as break const continue else for function if import let loop package namespace return var void while'.split(
    ' ',
  ),
);

export const paramKindColumn: Column<KubernetesObject & { readonly spec: PolicySpec }> = textColumn(
  'ParamKind',
  'The kind of the objects that parametrize it.',
  ({ spec: { paramKind } }) => (paramKind === undefined ? '<unset>' : `${paramKind.apiVersion ?? ''}/${paramKind.kind ?? ''}`),
);

export function defaultPolicy(draft: Draft<{ readonly spec?: PolicySpec }>): void {
  draft.spec ??= {};
  draft.spec.failurePolicy ??= 'Fail';
  defaultMatchResources(draft.spec.matchConstraints);
}

/**
 * Validates the fields that both admission policy kinds share. The API server compiles their CEL expressions
 * separately on write.
 */
export function validatePolicySpec(spec: Draft<PolicySpec>): FieldError[] {
  const { paramKind, matchConstraints, matchConditions = [], variables = [] } = spec;
  const errors = [
    ...pointsToOneOf('spec.failurePolicy', spec.failurePolicy, failurePolicies),
    ...(paramKind === undefined ? [] : validateParamKind(paramKind, 'spec.paramKind')),
    ...(matchConstraints === undefined ? [required('spec.matchConstraints')] : []),
    ...validateMatchResources(matchConstraints, 'spec.matchConstraints'),
  ];
  if (matchConstraints !== undefined && (matchConstraints.resourceRules ?? []).length === 0) {
    errors.push(required('spec.matchConstraints.resourceRules'));
  }
  return [
    ...errors,
    ...validateMatchConditions(matchConditions, 'spec.matchConditions'),
    ...variables.flatMap((variable, index) => validateVariable(variable, `spec.variables[${index}]`)),
  ];
}

function validateParamKind({ apiVersion = '', kind = '' }: Draft<ParamKind>, field: string): FieldError[] {
  const errors = validateApiVersion(apiVersion, `${field}.apiVersion`);
  if (kind === '') return [...errors, required(`${field}.kind`)];
  const problems = dns1035LabelProblems(kind.toLowerCase());
  if (problems.length === 0) return errors;
  return [...errors, invalid(`${field}.kind`, kind, `may have mixed case, but should otherwise match: ${problems.join(',')}`)];
}

function validateApiVersion(apiVersion: string, field: string): FieldError[] {
  if (apiVersion === '') return [required(field)];
  const parts = apiVersion.split('/');
  if (parts.length > 2) return [invalid(field, apiVersion, `unexpected GroupVersion string: ${apiVersion}`)];
  const [group, version] = parts.length === 1 ? ['', apiVersion] : parts;
  const groupProblems = isEmpty(group) ? [] : dns1123SubdomainProblems(group ?? '');
  const errors = groupProblems.length === 0 ? [] : [invalid(field, group, groupProblems.join(','))];
  if (isEmpty(version)) return [...errors, invalid(field, apiVersion, 'version must be specified')];
  const problems = dns1035LabelProblems(version ?? '');
  return problems.length === 0 ? errors : [...errors, invalid(field, version, problems.join(','))];
}

function validateVariable({ name = '', expression = '' }: Draft<Variable>, at: string): FieldError[] {
  const errors: FieldError[] = [];
  if (name.trim() === '') errors.push(required(`${at}.name`, 'name is not specified'));
  else if (!/^[_a-zA-Z][_a-zA-Z0-9]*$/.test(name) || celReserved.has(name)) {
    errors.push(invalid(`${at}.name`, name, 'must be a valid CEL identifier'));
  }
  if (expression.trim() === '') errors.push(required(`${at}.expression`, 'expression is not specified'));
  return errors;
}
