import { duplicate, type FieldError, forbidden, invalid, notSupported, required, tooLong } from '../errors/field-error.js';
import type { Container, PodSpec, PodStatus, ResourceHealth } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { repeated } from '../validation/repeated.js';
import { utf8Length } from '../values/utf8.js';
import { statusLists } from './visit-containers.js';

const healths = ['Healthy', 'Unhealthy', 'Unknown'];
const messageBytesMax = 1_024;

/** Validates the `allocatedResourcesStatus` of each container. */
export function validateResourceHealth(status: Draft<PodStatus>, spec: PodSpec): FieldError[] {
  return statusLists.flatMap((list) =>
    (status[list] ?? []).flatMap(({ name, allocatedResourcesStatus: entries = [] }, index) => {
      if (entries.length === 0) return [];
      const field = `status.${list}[${index}].allocatedResourcesStatus`;
      if (list === 'ephemeralContainerStatuses') return [forbidden(field, 'must not be specified in container status')];
      const container = (list === 'containerStatuses' ? spec.containers : spec.initContainers)?.find((one) => one.name === name);
      return entries.flatMap((entry, place) => [
        ...(container === undefined ? [] : validateName(entry.name ?? '', container, `${field}[${place}].name`)),
        ...validateDevices(entry.resources ?? [], `${field}[${place}].resources`),
      ]);
    }),
  );
}

function validateName(name: string, { resources: { requests = {}, claims = [] } = {} }: Container, field: string): FieldError[] {
  if (!name.startsWith('claim:'))
    return Object.hasOwn(requests, name) ? [] : [invalid(field, name, "must match one of the container's resource requests")];
  if (claims.some((claim) => name === `claim:${claim.name}${claim.request ? `/${claim.request}` : ''}`)) return [];
  const format = "'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty";
  return [invalid(field, name, `must match one of the container's resource claims in a format ${format}`)];
}

function validateDevices(devices: readonly Draft<ResourceHealth>[], field: string): FieldError[] {
  const repeats = repeated(devices.map(({ resourceID = '' }) => resourceID));
  return devices.flatMap(({ resourceID = '', health = '', message }, index) => [
    ...(healths.includes(health) ? [] : [notSupported(`${field}[${index}].health`, health, healths)]),
    ...(message === '' ? [required(`${field}[${index}].message`, 'must be non-empty if specified')] : []),
    ...(utf8Length(message ?? '') > messageBytesMax ? [tooLong(`${field}[${index}].message`, messageBytesMax)] : []),
    ...(repeats.has(index) ? [duplicate(`${field}[${index}].resourceID`, resourceID)] : []),
  ]);
}
