import { type FieldError, invalid, notSupported, required, tooLong } from '../../errors/field-error.js';
import { type GoShape, goForm } from '../../errors/go-form.js';
import type { Job, JobSpec, PodTemplateSpec } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { validateMatch, validatePodTemplate } from '../../pods/validate-template.js';
import { nonNegative, pointsToOneOf } from '../../validation/check.js';
import { validateDomainPrefixedPath } from '../../validation/domain-prefixed-path.js';
import { validateLabelSelector } from '../../validation/label-selector.js';
import { dns1123LabelProblems } from '../../validation/names.js';
import { immutable } from '../../validation/object-meta.js';
import { validateFailurePolicy, validateSuccessPolicy } from './job-policies.js';
import { jobLabels } from './job-strategy.js';
import { validateTemplateUpdate } from './job-template-update.js';

const counts = [
  'parallelism',
  'completions',
  'activeDeadlineSeconds',
  'backoffLimit',
  'ttlSecondsAfterFinished',
  'backoffLimitPerIndex',
  'maxFailedIndexes',
] as const;
const prefixedLabels = ['batch.kubernetes.io/controller-uid', 'batch.kubernetes.io/job-name'];
const perIndex = ['backoffLimitPerIndex', 'maxFailedIndexes'] as const;
const replacementPolicies = ['Failed', 'TerminatingOrFailed'];

/** An Indexed Job's parallelism is limited, because its status lists the completed and failed indexes in strings. */
const parallelismMax = 100_000;
const failedIndexesMax = 100_000;
/**
 * Above this many completions, a Job with `backoffLimitPerIndex` has lower limits on `parallelism` and
 * `maxFailedIndexes`.
 */
const completionsMany = 100_000;
const parallelismOfManyMax = 10_000;
const failedIndexesOfManyMax = 10_000;
const managedByMax = 63;

/** The Go structs that error messages print for `successPolicy` and `podFailurePolicy`. */
const policyShapes: Readonly<Record<string, GoShape>> & { readonly successPolicy: GoShape } = {
  successPolicy: { Rules: { SucceededIndexes: null, SucceededCount: null } },
  podFailurePolicy: {
    Rules: {
      Action: '',
      OnExitCodes: { ContainerName: null, Operator: '', Values: null },
      OnPodConditions: { Type: '', Status: '' },
    },
  },
};

export function validateJob({ metadata, spec = {} }: Draft<Job>, old?: Job): FieldError[] {
  return [
    ...(spec.manualSelector === true ? [] : validateOwnLabels(metadata, spec, old)),
    ...validateJobSpec(spec, 'spec'),
    ...(spec.selector === undefined ? [required('spec.selector')] : validateLabelSelector(spec.selector, 'spec.selector')),
    ...validateMatch(spec.selector, spec.template, 'spec.template'),
    ...validatePodNames(metadata?.name ?? '', spec),
  ];
}

/**
 * Checks that the generated selector and labels match the Job's own UID and name. A copy of another
 * Job fails this check.
 */
function validateOwnLabels(metadata: Draft<Job>['metadata'], spec: Draft<JobSpec>, old: Job | undefined): FieldError[] {
  const { uid = '', name = '' } = metadata ?? {};
  const { template, selector } = spec;
  if (uid === '' || selector === undefined) return [];
  const labels = template?.metadata?.labels ?? {};
  // The old template may be missing despite its type, because stored objects are not revalidated.
  const before: PodTemplateSpec | undefined = old?.spec.template;
  const prefixed = old === undefined || prefixedLabels.every((label) => before?.metadata?.labels?.[label] !== undefined);
  const wanted = Object.fromEntries(Object.entries(jobLabels(uid, name)).filter(([label]) => prefixed || !label.includes('/')));
  const errors = Object.entries(wanted).flatMap(([label, value]) => {
    const at = `spec.template.metadata.labels[${label}]`;
    const why = `must be '${value}'`;
    if (labels[label] === value) return [];
    const other = [invalid(at, labels, why)];
    return labels[label] === undefined ? [required(at, why), ...other] : other;
  });
  if (validateMatch(selector, { metadata: { labels: wanted } }, '').length === 0) return errors;
  return [...errors, invalid('spec.selector', selector, '`selector` not auto-generated')];
}

/** The pod hostnames of an Indexed Job, `<job name>-<index>`, must be valid DNS labels. */
function validatePodNames(name: string, { completionMode, completions = 0 }: Draft<JobSpec>): FieldError[] {
  if (completionMode !== 'Indexed' || completions <= 0) return [];
  const last = `${name}-${completions - 1}`;
  if (dns1123LabelProblems(last).length === 0) return [];
  return [invalid('metadata.name', name, `will not able to create pod with invalid DNS label: ${last}`)];
}

/** @param field the path of the spec, which differs between a Job and a CronJob */
export function validateJobSpec(spec: Draft<JobSpec>, field: string): FieldError[] {
  const { podReplacementPolicy, podFailurePolicy } = spec;
  const errors = counts.flatMap((name) => nonNegative(`${field}.${name}`, spec[name]));
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined) {
    errors.push(required(`${field}.backoffLimitPerIndex`, 'when maxFailedIndexes is specified'));
  }
  if (spec.managedBy !== undefined) errors.push(...validateManager(spec.managedBy, `${field}.managedBy`));
  errors.push(...pointsToOneOf(`${field}.completionMode`, spec.completionMode ?? 'NonIndexed', ['NonIndexed', 'Indexed']));
  errors.push(...(spec.completionMode === 'Indexed' ? validateIndexed(spec, field) : validateNotIndexed(spec, field)));
  if (podFailurePolicy !== undefined) errors.push(...validateFailurePolicy(spec, `${field}.podFailurePolicy`));
  if (spec.successPolicy !== undefined) {
    errors.push(
      ...(spec.completionMode === 'Indexed'
        ? validateSuccessPolicy(spec, `${field}.successPolicy`)
        : [invalid(`${field}.successPolicy`, goForm(spec.successPolicy, policyShapes.successPolicy), onlyIndexed)]),
    );
  }
  if (podReplacementPolicy !== undefined) {
    const supported = podFailurePolicy === undefined ? replacementPolicies : ['Failed'];
    errors.push(...pointsToOneOf(`${field}.podReplacementPolicy`, podReplacementPolicy, supported));
  }
  return [
    ...errors,
    ...validatePodTemplate(spec.template, `${field}.template`),
    ...validateRestartPolicy(spec, `${field}.template.spec.restartPolicy`),
  ];
}

const onlyIndexed = 'requires indexed completion mode';

function validateNotIndexed(spec: Draft<JobSpec>, field: string): FieldError[] {
  return perIndex.flatMap((name) => (spec[name] === undefined ? [] : [invalid(`${field}.${name}`, spec[name], onlyIndexed)]));
}

function validateIndexed(spec: Draft<JobSpec>, field: string): FieldError[] {
  const { completions, parallelism = 0, maxFailedIndexes: failed, backoffLimitPerIndex } = spec;
  const errors: FieldError[] = [];
  const atMost = (name: 'parallelism' | 'maxFailedIndexes', max: number | 'completions', when = '') =>
    errors.push(invalid(`${field}.${name}`, spec[name], `must be less than or equal to ${max}${when}`));
  if (completions === undefined) errors.push(required(`${field}.completions`, 'when completion mode is Indexed'));
  if (parallelism > parallelismMax) atMost('parallelism', parallelismMax, ' when completion mode is Indexed');
  if (failed !== undefined && completions !== undefined && failed > completions) atMost('maxFailedIndexes', 'completions');
  if (failed !== undefined && failed > failedIndexesMax) atMost('maxFailedIndexes', failedIndexesMax);
  if (completions === undefined || completions <= completionsMany || backoffLimitPerIndex === undefined) return errors;
  const many = ` when completions are above ${completionsMany} and used with backoff limit per index`;
  if (failed === undefined) {
    errors.push(required(`${field}.maxFailedIndexes`, `must be specified when completions is above ${completionsMany}`));
  }
  if (parallelism > parallelismOfManyMax) atMost('parallelism', parallelismOfManyMax, many);
  if (failed !== undefined && failed > failedIndexesOfManyMax) atMost('maxFailedIndexes', failedIndexesOfManyMax, many);
  return errors;
}

/** Validates `managedBy`, the name of an external controller, such as `example.com/controller`. */
function validateManager(name: string, at: string): FieldError[] {
  const long = name.length > managedByMax ? [tooLong(at, managedByMax)] : [];
  return [...validateDomainPrefixedPath(at, name), ...long];
}

/** Requires `restartPolicy` OnFailure or Never. `Always` is reported as a missing value, because it is the pod default. */
function validateRestartPolicy({ template, podFailurePolicy }: Draft<JobSpec>, at: string): FieldError[] {
  const { restartPolicy = '' } = template?.spec ?? {};
  if (restartPolicy === '' || restartPolicy === 'Always') return [required(at, 'valid values: "OnFailure", "Never"')];
  if (restartPolicy !== 'OnFailure' && restartPolicy !== 'Never') {
    return [notSupported(at, restartPolicy, ['OnFailure', 'Never'])];
  }
  if (podFailurePolicy === undefined || restartPolicy === 'Never') return [];
  return [invalid(at, restartPolicy, 'only "Never" is supported when podFailurePolicy is specified')];
}

export function validateJobUpdate({ spec = {} }: Draft<Job>, old: Job): FieldError[] {
  const same = (name: 'completionMode' | 'podFailurePolicy' | 'backoffLimitPerIndex' | 'managedBy' | 'successPolicy') =>
    immutable(`spec.${name}`, spec[name], old.spec[name], policyShapes[name]);
  return [
    ...validateCompletions(spec, old),
    ...immutable('spec.selector', spec.selector, old.spec.selector),
    ...validateTemplateUpdate(spec.template, old),
    ...same('completionMode'),
    ...same('podFailurePolicy'),
    ...same('backoffLimitPerIndex'),
    ...same('managedBy'),
    ...same('successPolicy'),
  ];
}

/** Only an Indexed Job may change `completions`, and only to the value of `parallelism`. */
function validateCompletions(spec: Draft<JobSpec>, old: Job): FieldError[] {
  const { completions } = spec;
  if (completions === old.spec.completions) return [];
  if (spec.completionMode !== 'Indexed') return immutable('spec.completions', completions, old.spec.completions);
  if (completions === undefined || completions === spec.parallelism) return [];
  return [invalid('spec.completions', completions, 'can only be modified in tandem with spec.parallelism')];
}
