import { ageColumn, nameColumn, textColumn } from '../../columns/column.js';
import { type FieldError, invalid, required } from '../../errors/field-error.js';
import type { ResourcePool, ResourceSlice, ResourceSliceSpec } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { validateNodeSelector } from '../../pods/validate-scheduling.js';
import { problemsOf } from '../../validation/check.js';
import { validateDriverName } from '../../validation/driver-name.js';
import { dns1123SubdomainProblems } from '../../validation/names.js';
import { immutable } from '../../validation/object-meta.js';
import { define } from '../define.js';
import { resourceTypes } from '../resource-types.js';
import { byName, validateSet } from './collections.js';
import { dropUnservedParts, validateDevice } from './device.js';
import { validatePoolName } from './device-names.js';
import { devicesPerSliceMax } from './limits.js';

export const resourceSlices = define<ResourceSlice>({
  ...resourceTypes.resourceSlices,
  returnsDeleted: true,
  generation: true,
  columns: [
    nameColumn,
    textColumn('Node', 'The node whose devices these are.', ({ spec }) => spec.nodeName ?? ''),
    textColumn('Driver', 'The driver that publishes the devices.', ({ spec }) => spec.driver),
    textColumn('Pool', 'The pool that they belong to.', ({ spec }) => spec.pool?.name),
    ageColumn,
  ],
  selectableFields: {
    'spec.nodeName': ({ spec }) => spec.nodeName ?? '',
    'spec.driver': ({ spec }) => spec.driver,
  },

  defaults({ spec }) {
    delete spec?.perDeviceNodeSelection;
    delete spec?.sharedCounters;
    for (const device of spec?.devices ?? []) dropUnservedParts(device);
  },

  validate: ({ spec = {} }) => [
    ...validateDriverName(spec.driver, 'spec.driver'),
    ...validatePool(spec.pool ?? {}, 'spec.pool'),
    ...validatePlace(spec, 'spec'),
    ...validateSet(spec.devices ?? [], 'spec.devices', devicesPerSliceMax, byName(), validateDevice),
  ],
  validateUpdate: ({ spec }, old) => [
    ...immutable('spec.pool.name', spec?.pool?.name, old.spec.pool?.name),
    ...immutable('spec.driver', spec?.driver, old.spec.driver),
    ...immutable('spec.nodeName', spec?.nodeName, old.spec.nodeName),
  ],
});

function validatePool({ name, resourceSliceCount: count = 0, generation = 0 }: Draft<ResourcePool>, at: string): FieldError[] {
  return [
    ...validatePoolName(name, `${at}.name`),
    ...(count <= 0 ? [invalid(`${at}.resourceSliceCount`, count, 'must be greater than zero')] : []),
    ...(generation < 0 ? [invalid(`${at}.generation`, generation, 'must be greater than or equal to zero')] : []),
  ];
}

/** Requires exactly one of `nodeName`, `nodeSelector` and `allNodes`. */
function validatePlace({ nodeName, nodeSelector, allNodes }: Draft<ResourceSliceSpec>, at: string): FieldError[] {
  const errors: FieldError[] = [];
  if (nodeName === '') errors.push(invalid(`${at}.nodeName`, '', 'must be either unset or set to a non-empty string'));
  else if (nodeName !== undefined) errors.push(...problemsOf(`${at}.nodeName`, nodeName, dns1123SubdomainProblems(nodeName)));
  if (nodeSelector !== undefined) {
    errors.push(...validateNodeSelector(nodeSelector, `${at}.nodeSelector`));
    const terms = nodeSelector.nodeSelectorTerms ?? [];
    if (terms.length !== 1) {
      errors.push(invalid(`${at}.nodeSelector.nodeSelectorTerms`, terms, 'must have exactly one node selector term'));
    }
  }
  if (allNodes === false) errors.push(invalid(`${at}.allNodes`, false, 'must be either unset or set to true'));
  const places = [
    ...(nodeName ? ['`nodeName`'] : []),
    ...(nodeSelector === undefined ? [] : ['`nodeSelector`']),
    ...(allNodes === true ? ['`allNodes`'] : []),
  ];
  const rule = 'exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required';
  if (places.length === 0) errors.push(required(at, rule));
  if (places.length > 1) errors.push(invalid(at, `{${places.join(', ')}}`, `${rule}, but multiple fields are set`));
  return errors;
}
