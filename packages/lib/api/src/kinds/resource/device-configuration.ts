import { invalid } from '../../errors/field-error.js';
import { jsonText } from '../../exact-json.js';
import type { OpaqueDeviceConfiguration } from '../../generated/types.js';
import { isRecord } from '../../json.js';
import type { Draft } from '../../objects.js';
import { validateDriverName } from '../../validation/driver-name.js';
import { fields, noErrors, type Rule, transformed, untilError } from '../../validation/rules.js';
import { maxBytes, present } from '../../validation/value-rules.js';
import { parametersBytesMax } from './limits.js';

/** A small JSON object that only the driver understands. */
export const driverObject: Rule<unknown> = untilError(
  transformed((data) => data ?? undefined, present()),
  transformed(jsonText, maxBytes(parametersBytesMax)),
  (data, path) => (isRecord(data) ? noErrors : [invalid(path, '<value omitted>', 'must be a valid JSON object')]),
);

export const opaqueConfiguration: Rule<Draft<OpaqueDeviceConfiguration>> = untilError(
  present(),
  fields({ driver: validateDriverName, parameters: driverObject }),
);
