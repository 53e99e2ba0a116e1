import { tooLong } from '../../errors/field-error.js';
import { mapKeys } from '../../validation/collection-rules.js';
import { all, eachUnindexed, noErrors, type Rule, type StringMap, untilError } from '../../validation/rules.js';
import { textThat } from '../../validation/value-rules.js';
import { utf8Length } from '../../values/utf8.js';

const countMax = 512;
export const parametersBytesMax = 256 * 1024;

function bytesOf(texts: StringMap): number {
  return Object.entries(texts).reduce((sum, [key, value = '']) => sum + utf8Length(key) + utf8Length(value), 0);
}

/** Limits the total size of the strings that are passed to a driver, or come from one. */
export const driverData: Rule<StringMap> = (texts = {}, path) =>
  bytesOf(texts) > parametersBytesMax ? [tooLong(path, parametersBytesMax)] : noErrors;

/** The `parameters` of a StorageClass or VolumeAttributesClass. Kubernetes reports too many of them as "Too long". */
export const classParameters: Rule<StringMap> = untilError(
  mapKeys((keys = [], path) => (keys.length > countMax ? [tooLong(path, countMax)] : noErrors)),
  all(mapKeys(eachUnindexed(textThat((key) => key !== '', 'field can not be empty.'))), driverData),
);
