import { type FieldError, forbidden, invalid, notSupported, required } from '../errors/field-error.js';
import type { LabelSelector, PodTemplateSpec } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { labelSelectorRequirements } from '../selectors/label-selector.js';
import { matchesRequirements } from '../selectors/requirement.js';
import { validateLabelSelector } from '../validation/label-selector.js';
import { validateAnnotations, validateLabels } from '../validation/object-meta.js';
import { validateProfilesMatch } from './profile-annotations.js';
import { validatePodAnnotations } from './validate-pod.js';
import { validatePodSpec } from './validate-pod-spec.js';

export function validatePodTemplate(template: Draft<PodTemplateSpec> | undefined, field: string): FieldError[] {
  if (template === undefined) return [required(field)];
  const { metadata = {}, spec = {} } = template;
  return [
    ...validateLabels(metadata.labels, `${field}.labels`),
    ...validateAnnotations(metadata.annotations, `${field}.annotations`),
    ...validatePodAnnotations(metadata, spec, `${field}.annotations`),
    ...validatePodSpec(spec, `${field}.spec`),
    ...validateProfilesMatch(metadata, spec, `${field}.spec`),
    ...((spec.ephemeralContainers ?? []).length > 0
      ? [forbidden(`${field}.spec.ephemeralContainers`, 'ephemeral containers not allowed in pod template')]
      : []),
  ];
}

/**
 * Validates the template of a workload that keeps pods running. Its labels must match the selector,
 * and its pods must not run to completion.
 */
export function validateReplicaTemplate(
  selector: Draft<LabelSelector> | undefined,
  template: Draft<PodTemplateSpec> | undefined,
  owner: string,
): FieldError[] {
  const broken = selector !== undefined && validateLabelSelector(selector, '').length > 0;
  if (broken) return [invalid('spec.selector', selector, 'invalid label selector')];
  return [
    ...validateMatch(selector, template, 'spec.template'),
    ...validatePodTemplate(template, 'spec.template'),
    ...validateLongRunning(template, owner, 'spec.template.spec'),
  ];
}

/** Checks that the selector matches the template's labels. An absent selector matches nothing. */
export function validateMatch(
  selector: Draft<LabelSelector> | undefined,
  template: Draft<PodTemplateSpec> | undefined,
  field: string,
): FieldError[] {
  const labels = template?.metadata?.labels;
  if (selector !== undefined && validateLabelSelector(selector, '').length > 0) return [];
  if (template === undefined || (selector !== undefined && selects(selector, labels ?? {}))) return [];
  return [invalid(`${field}.metadata.labels`, labels, '`selector` does not match template `labels`')];
}

/** Long-running workloads require restartPolicy Always and forbid activeDeadlineSeconds. */
export function validateLongRunning(template: Draft<PodTemplateSpec> | undefined, owner: string, field: string): FieldError[] {
  const { restartPolicy, activeDeadlineSeconds } = template?.spec ?? {};
  return [
    ...(restartPolicy !== undefined && restartPolicy !== 'Always'
      ? [notSupported(`${field}.restartPolicy`, restartPolicy, ['Always'])]
      : []),
    ...(activeDeadlineSeconds === undefined
      ? []
      : [forbidden(`${field}.activeDeadlineSeconds`, `activeDeadlineSeconds in ${owner} is not Supported`)]),
  ];
}

/** @param owner the workload's kind, as spelled in the error message */
export function validateSelector(selector: Draft<LabelSelector> | undefined, owner: string): FieldError[] {
  if (selector === undefined) return [required('spec.selector')];
  const empty = Object.keys(selector.matchLabels ?? {}).length + (selector.matchExpressions ?? []).length === 0;
  return [
    ...validateLabelSelector(selector, 'spec.selector'),
    ...(empty ? [invalid('spec.selector', selector, `empty selector is invalid for ${owner}`)] : []),
  ];
}

/**
 * Whether the selector matches the labels. The caller must validate the selector first, because an unknown
 * operator throws.
 */
function selects(selector: Draft<LabelSelector>, labels: Readonly<Record<string, string | undefined>>): boolean {
  // The cast is safe, because validation checked the keys and operators.
  const requirements = labelSelectorRequirements(selector as LabelSelector);
  return matchesRequirements(requirements, labels as Readonly<Record<string, string>>); // safe cast: JSON has no undefined
}
