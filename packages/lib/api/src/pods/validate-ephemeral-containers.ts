import { duplicate, type FieldError, forbidden, notFound } from '../errors/field-error.js';
import type { Container, PodSpec } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { type ContainerContext, validateCommon, validateImageSpace } from './validate-containers.js';

/**
 * Fields that ephemeral containers may not set, because they are never awaited, restarted or sent
 * traffic.
 */
const foreign = [
  'ports',
  'resources',
  'resizePolicy',
  'restartPolicy',
  'restartPolicyRules',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
  'lifecycle',
] as const;
const why = 'cannot be set for an Ephemeral Container';

/** An empty list counts as absent, even in a forbidden field such as `ports`, where Kubernetes rejects it. */
export function validateEphemeralContainers(spec: Draft<PodSpec>, field: string, context: ContainerContext): FieldError[] {
  const others = [...(spec.containers ?? []), ...(spec.initContainers ?? [])].map(({ name = '' }) => name);
  const targets = new Set(others);
  const names = new Set(others);
  return (spec.ephemeralContainers ?? []).flatMap((container, index) => {
    const at = `${field}[${index}]`;
    const { name = '', targetContainerName: target = '' } = container;
    const errors = [...validateCommon(container, at, context), ...validateImageSpace(container, at)];
    if (names.has(name)) errors.push(duplicate(`${at}.name`, name));
    names.add(name);
    if (target !== '' && !targets.has(target)) errors.push(notFound(`${at}.targetContainerName`, target));
    errors.push(...foreign.filter((member) => isSet(container, member)).map((member) => forbidden(`${at}.${member}`, why)));
    for (const [mountIndex, mount] of (container.volumeMounts ?? []).entries()) {
      for (const member of ['subPath', 'subPathExpr'] as const) {
        if ((mount[member] ?? '') !== '') errors.push(forbidden(`${at}.volumeMounts[${mountIndex}].${member}`, why));
      }
    }
    return errors;
  });
}

function isSet(container: Draft<Container>, member: (typeof foreign)[number]): boolean {
  const value = container[member];
  if (value === undefined) return false;
  // Defaulting sets `resources` to `{}`, which counts as unset.
  return member !== 'resources' || Object.values(value).some((one: unknown) => one !== undefined);
}
