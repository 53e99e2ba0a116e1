import type { FieldError } from '../../errors/field-error.js';
import type { Container, Job, PodSpec, PodTemplateSpec } from '../../generated/types.js';
import { cloneJson } from '../../json.js';
import type { Draft } from '../../objects.js';
import { equalSpecs } from '../../validation/equal-specs.js';
import { immutable } from '../../validation/object-meta.js';

/**
 * A Job's template is immutable, except while the Job is suspended and has no active pods. Its
 * metadata, scheduling directives and container resources may change then.
 */
export function validateTemplateUpdate(template: Draft<PodTemplateSpec> | undefined, old: Job): FieldError[] {
  // The old template may be missing despite its type, because stored objects are not revalidated.
  const before: PodTemplateSpec | undefined = old.spec.template;
  if (equalSpecs(template, before)) return [];
  if (!isIdle(old) || before?.spec === undefined || template?.spec === undefined) {
    return immutable('spec.template', template, before);
  }
  return immutable('spec.template.spec', template.spec, withAllowedChanges(before.spec, template.spec));
}

function isIdle({ spec, status = {} }: Job): boolean {
  const hasStopped = status.conditions?.some(({ type, status: value }) => type === 'Suspended' && value === 'True') === true;
  return spec.suspend === true && (status.startTime === undefined || hasStopped) && (status.active ?? 0) === 0;
}

function withAllowedChanges(before: PodSpec, now: Draft<PodSpec>): Draft<PodSpec> {
  const spec: Draft<PodSpec> = cloneJson(before);
  replace(spec, 'nodeSelector', now.nodeSelector);
  replace(spec, 'tolerations', now.tolerations);
  replace(spec, 'schedulingGates', now.schedulingGates);
  const affinity = { ...spec.affinity };
  replace(affinity, 'nodeAffinity', now.affinity?.nodeAffinity);
  const some = Object.keys(affinity).length > 0 || now.affinity !== undefined;
  replace(spec, 'affinity', some ? affinity : undefined);
  copyResources(spec.containers, now.containers);
  copyResources(spec.initContainers, now.initContainers);
  return spec;
}

function copyResources(targets: readonly Draft<Container>[] = [], sources: readonly Draft<Container>[] = []): void {
  for (const [index, target] of targets.entries()) replace(target, 'resources', sources[index]?.resources);
}

function replace<T extends object, K extends keyof T>(target: T, name: K, value: T[K] | undefined): void {
  if (value === undefined) delete target[name];
  else target[name] = value;
}
