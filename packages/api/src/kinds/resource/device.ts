import { type FieldError, invalid, required, tooLong } from '../../errors/field-error.js';
import type { Device, DeviceAttribute } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { utf8Length } from '../../values/utf8.js';
import { validateLabelName, validateQualifiedName } from './device-names.js';
import { attributeBytesMax, propertiesPerDeviceMax } from './limits.js';

/** Device fields whose feature gates are disabled in Kubernetes 1.34. */
const unserved = [
  'taints',
  'consumesCounters',
  'nodeName',
  'nodeSelector',
  'allNodes',
  'bindsToNode',
  'bindingConditions',
  'bindingFailureConditions',
  'allowMultipleAllocations',
] as const;

export function dropUnservedParts(device: Draft<Device>): void {
  for (const name of unserved) delete device[name];
  for (const capacity of Object.values(device.capacity ?? {})) delete capacity?.requestPolicy;
}

/** Validates a device's name, attributes and capacity. */
export function validateDevice({ name, attributes = {}, capacity = {} }: Draft<Device>, at: string): FieldError[] {
  const properties = Object.keys(attributes).length + Object.keys(capacity).length;
  const tooManyProperties = `the total number of attributes and capacities must not exceed ${propertiesPerDeviceMax}`;
  return [
    ...validateLabelName(name, `${at}.name`),
    ...(properties > propertiesPerDeviceMax ? [invalid(at, properties, tooManyProperties)] : []),
    ...Object.entries(attributes).flatMap(([key, attribute = {}]) => {
      const field = `${at}.attributes[${key}]`;
      return [...validateQualifiedName(key, field), ...validateAttribute(attribute, field)];
    }),
    ...Object.keys(capacity).flatMap((key) => validateQualifiedName(key, `${at}.capacity[${key}]`)),
  ];
}

/** Matches a Semantic Versioning 2.0.0 version. */
const version =
  /^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}(-(0|[1-9]\d*|\d*[A-Za-z-][\dA-Za-z-]*)(\.(0|[1-9]\d*|\d*[A-Za-z-][\dA-Za-z-]*))*)?(\+[\dA-Za-z-]+(\.[\dA-Za-z-]+)*)?$/;

function validateAttribute(attribute: Draft<DeviceAttribute>, at: string): FieldError[] {
  const values = Object.values(attribute).filter((value) => value !== undefined);
  const errors: FieldError[] = [];
  if (attribute.string !== undefined) errors.push(...validateLength(attribute.string, `${at}.string`));
  if (attribute.version !== undefined) {
    const short = validateLength(attribute.version, `${at}.version`);
    const fits = short.length === 0 && version.test(attribute.version);
    const rule = 'must be a string compatible with semver.org spec 2.0.0';
    errors.push(...(fits ? [] : [invalid(`${at}.version`, attribute.version, rule)]), ...short);
  }
  const one = 'exactly one value must be specified';
  if (values.length === 0) errors.push(required(at, one));
  if (values.length > 1) errors.push(invalid(at, attribute, one));
  return errors;
}

function validateLength(text: string, field: string): FieldError[] {
  return utf8Length(text) > attributeBytesMax ? [tooLong(field, attributeBytesMax)] : [];
}
