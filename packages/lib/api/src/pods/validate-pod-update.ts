import { type FieldError, forbidden, invalid, required } from '../errors/field-error.js';
import { unifiedDiff } from '../errors/unified-diff.js';
import type { Container, Pod, PodSchedulingGate, PodSpec, Toleration } from '../generated/types.js';
import { cloneJson, equalJson } from '../json.js';
import type { Draft } from '../objects.js';
import { equalSpecs } from '../validation/equal-specs.js';
import { withPodDefaults } from './default-pod-spec.js';
import { validateGatedUpdate, withoutGatedChanges } from './gated-pod.js';
import { mirrorAnnotation } from './mirror.js';
import { appArmorContainer } from './profile-annotations.js';
import { validateImageSpace } from './validate-containers.js';
import { validatePod, validatePodAnnotations } from './validate-pod.js';

const int32Max = 2_147_483_647;
const mutable =
  'pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)';

/**
 * Validates a pod update. Most of the spec is immutable, because the containers were started from
 * it. An unchanged spec is not validated again.
 * Unlike in Kubernetes, an empty `affinity` of a gated pod, or empty pod-level `resources` in a resize, is no change.
 */
export function validatePodUpdate(pod: Draft<Pod>, old: Pod): FieldError[] {
  const { metadata = {}, spec = {} } = pod;
  const ofAnnotations = validateAnnotationUpdates(pod, old);
  if (equalJson(spec, old.spec)) return [...validatePodAnnotations(metadata, spec, 'metadata.annotations'), ...ofAnnotations];

  const errors = [...validatePod(pod), ...ofAnnotations];
  for (const name of ['containers', 'initContainers'] as const) {
    const now = spec[name] ?? [];
    if (now.length !== (old.spec[name] ?? []).length) {
      return [...errors, forbidden(`spec.${name}`, 'pod updates may not add or remove containers')];
    }
    for (const [index, container] of now.entries()) {
      const at = `spec.${name}[${index}]`;
      if ((container.image ?? '') === '') errors.push(required(`${at}.image`));
      errors.push(...validateImageSpace(container, at));
    }
  }

  const { stop, found } = validateDeadline(spec.activeDeadlineSeconds, old.spec.activeDeadlineSeconds);
  errors.push(...found);
  if (stop) return errors;

  if (!keepsTolerations(spec.tolerations ?? [], old.spec.tolerations ?? [])) {
    errors.push(forbidden('spec.tolerations', 'existing toleration can not be modified except its tolerationSeconds'));
  }
  errors.push(...validateSchedulingGates(spec.schedulingGates ?? [], old.spec.schedulingGates ?? []));
  if ((old.spec.schedulingGates ?? []).length > 0) errors.push(...validateGatedUpdate(spec, old.spec));

  // The stored pod may lack defaults that were introduced after it was written. If the specs differ, apply
  // the defaults to the stored spec and compare again.
  if (immutableChanges(spec, old.spec) !== undefined) {
    const changes = immutableChanges(spec, withPodDefaults(old.spec));
    if (changes !== undefined) errors.push(forbidden('spec', `${mutable}\n${changes}`));
  }
  return errors;
}

/** Returns a diff of the changes to immutable fields, or undefined if there are none. */
function immutableChanges(spec: Draft<PodSpec>, old: PodSpec): string | undefined {
  const gated = (old.schedulingGates ?? []).length > 0;
  const rest = withoutMutable(spec, old);
  const now = gated ? withoutGatedChanges(rest, old) : rest;
  return equalSpecs(now, old) ? undefined : unifiedDiff(old, now);
}

/**
 * The mirror pod and AppArmor annotations are immutable. A mirror pod must stay one, and AppArmor
 * profiles are applied when containers start.
 */
export function validateAnnotationUpdates(pod: Draft<Pod>, old: Pod): FieldError[] {
  const now = pod.metadata?.annotations ?? {};
  const before = old.metadata.annotations ?? {};
  const nameOf = (key: string) => (key === mirrorAnnotation ? 'mirror pod annotation' : 'AppArmor annotations');
  const kept = [...Object.keys(before), ...Object.keys(now).filter((key) => !Object.hasOwn(before, key))].filter(
    (key) => (key === mirrorAnnotation || key.startsWith(appArmorContainer)) && now[key] !== before[key],
  );
  return kept.map((key) => {
    const what = Object.hasOwn(before, key) ? 'remove or update' : 'add';
    return forbidden(`metadata.annotations[${key}]`, `may not ${what} ${nameOf(key)}`);
  });
}

type Seconds = number | bigint | undefined;

function validateDeadline(now: Seconds, before: Seconds): { stop: boolean; found: FieldError[] } {
  const field = 'spec.activeDeadlineSeconds';
  if (now === undefined) {
    const found = before === undefined ? [] : [invalid(field, now, 'must not update from a positive integer to nil value')];
    return { stop: false, found };
  }
  if (now < 0 || now > int32Max) {
    return { stop: true, found: [invalid(field, now, `must be between 0 and ${int32Max}, inclusive`)] };
  }
  if (before === undefined || now <= before) return { stop: false, found: [] };
  return { stop: true, found: [invalid(field, now, 'must be less than or equal to previous value')] };
}

/** Whether all old tolerations are still present. Only their tolerationSeconds may change. */
function keepsTolerations(now: readonly Draft<Toleration>[], before: readonly Toleration[]): boolean {
  const lasting = ({ key = '', operator = '', value = '', effect = '' }: Draft<Toleration>) =>
    JSON.stringify([key, operator, value, effect]);
  const kept = new Set(now.map(lasting));
  return before.every((old) => kept.has(lasting(old)));
}

function validateSchedulingGates(now: readonly Draft<PodSchedulingGate>[], before: readonly PodSchedulingGate[]): FieldError[] {
  const present = new Set(before.map(({ name }) => name));
  return now.flatMap(({ name = '' }, index) =>
    present.has(name)
      ? []
      : [forbidden(`spec.schedulingGates[${index}].name`, `only deletion is allowed, but found new scheduling gate '${name}'`)],
  );
}

/**
 * Returns the new spec with its mutable fields reset to the old values, so that any remaining
 * difference is forbidden.
 */
function withoutMutable(spec: Draft<PodSpec>, old: PodSpec): Draft<PodSpec> {
  const result = cloneJson(spec);
  const restore = (now: Draft<Container>[] | undefined, before: readonly Container[] | undefined) => {
    for (const [index, container] of (now ?? []).entries()) {
      const image = before?.[index]?.image;
      if (image !== undefined) container.image = image;
    }
  };
  restore(result.containers, old.containers);
  restore(result.initContainers, old.initContainers);
  for (const name of ['activeDeadlineSeconds', 'tolerations', 'schedulingGates'] as const) {
    if (old[name] === undefined) delete result[name];
    else Object.assign(result, { [name]: cloneJson(old[name]) });
  }
  if ((old.terminationGracePeriodSeconds ?? 0) < 0 && spec.terminationGracePeriodSeconds === 1) {
    Object.assign(result, { terminationGracePeriodSeconds: old.terminationGracePeriodSeconds });
  }
  return result;
}
