import { ageColumn, countColumn, nameColumn } from '../../columns/column.js';
import { type FieldError, invalid, notSupported, required } from '../../errors/field-error.js';
import type { MatchResources, MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding, Mutation } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { defaultMatchResources } from './match-rules.js';
import { bindingColumns, validateBindingSpec } from './policy-binding.js';
import { defaultPolicy, paramKindColumn, validatePolicySpec } from './policy-spec.js';
import { warnOfReservedName } from './reserved-name.js';

/** The operations that a mutating policy may match. DELETE is excluded, because it has no object to mutate. */
const mutableOperations = ['*', 'CONNECT', 'CREATE', 'UPDATE'];
const reinvocationPolicies = ['IfNeeded', 'Never'];
/** The field of a mutation that holds the expression for each `patchType`. */
const patchFields = [
  { patchType: 'ApplyConfiguration', field: 'applyConfiguration' },
  { patchType: 'JSONPatch', field: 'jsonPatch' },
] as const;

export const mutatingAdmissionPolicies = define<MutatingAdmissionPolicy>({
  ...resourceTypes.mutatingAdmissionPolicies,
  categories: ['api-extensions'],
  generation: true,
  allowUnconditionalUpdate: false,
  plainFinalizers: true,
  warnings: warnOfReservedName,
  columns: [
    nameColumn,
    countColumn('Mutations', 'The number of mutations.', ({ spec }) => (spec.mutations ?? []).length),
    paramKindColumn,
    ageColumn,
  ],

  defaults: defaultPolicy,

  validate({ spec = {} }) {
    const { mutations = [], reinvocationPolicy = '' } = spec;
    const errors = [
      ...validatePolicySpec(spec),
      ...validateOperations(spec.matchConstraints, 'spec.matchConstraints'),
      ...mutations.flatMap((mutation, index) => validateMutation(mutation, `spec.mutations[${index}]`)),
    ];
    if (mutations.length === 0) errors.push(required('spec.mutations', 'mutations must contain at least one item'));
    if (reinvocationPolicy === '') errors.push(required('spec.reinvocationPolicy'));
    else if (!reinvocationPolicies.includes(reinvocationPolicy)) {
      errors.push(notSupported('spec.reinvocationPolicy', reinvocationPolicy, reinvocationPolicies));
    }
    return errors;
  },
});

export const mutatingAdmissionPolicyBindings = define<MutatingAdmissionPolicyBinding>({
  ...resourceTypes.mutatingAdmissionPolicyBindings,
  categories: ['api-extensions'],
  generation: true,
  allowUnconditionalUpdate: false,
  plainFinalizers: true,
  warnings: warnOfReservedName,
  columns: bindingColumns,

  defaults: ({ spec }) => defaultMatchResources(spec?.matchResources),

  validate: ({ spec = {} }) => [...validateBindingSpec(spec), ...validateOperations(spec.matchResources, 'spec.matchResources')],
});

function validateOperations(resources: Draft<MatchResources> | undefined, field: string): FieldError[] {
  return (resources?.resourceRules ?? [])
    .flatMap(({ operations = [] }) => operations)
    .filter((operation) => !mutableOperations.includes(operation))
    .map((operation) => notSupported(`${field}.resourceRules.operations`, operation, mutableOperations));
}

function validateMutation(mutation: Draft<Mutation>, at: string): FieldError[] {
  const { patchType = '' } = mutation;
  if (patchType === '') return [required(`${at}.patchType`)];
  const patchTypes: readonly string[] = patchFields.map((known) => known.patchType);
  if (!patchTypes.includes(patchType)) return [notSupported(`${at}.patchType`, patchType, patchTypes)];
  return patchFields.flatMap(({ patchType: owner, field }) => {
    const patch = mutation[field];
    const path = `${at}.${field}`;
    const when = `be specified when patchType is ${patchType}`;
    if (owner !== patchType) return patch === undefined ? [] : [invalid(path, `{${field}}`, `must not ${when}`)];
    if (patch === undefined) return [required(path, `must ${when}`)];
    return (patch.expression ?? '').trim() === '' ? [required(`${path}.expression`)] : [];
  });
}
