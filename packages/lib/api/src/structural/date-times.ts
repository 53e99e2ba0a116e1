import { type FieldError, fieldErrorsMax, typeInvalid } from '../errors/field-error.js';
import { isRecord } from '../json.js';
import { goQuoted } from '../values/go-quoted.js';
import { additionalSchema, childPath, memberSchema, type StructuralSchema } from './structural-schema.js';

const rfc3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:\d\d)$/i;

/**
 * Reports `date-time` values that lack the seconds, the `T` or the time zone of RFC 3339. This is
 * separate from `validateValue` because upgraded clusters may still allow them.
 * @param old the stored object; the values that it already has are tolerated
 */
export function looseDateTimeErrors(schema: StructuralSchema, object: object, old?: object): FieldError[] {
  const found = [...looseValues(schema, object, '')];
  if (found.length === 0) return [];
  const stored = new Set([...looseValues(schema, old, '')].map(({ text }) => text));
  return found
    .filter(({ text }) => !stored.has(text))
    .slice(0, fieldErrorsMax)
    .map(({ path, text }) => typeInvalid(path, text, `${path} in body must be of type date-time: ${goQuoted(text)}`));
}

function* looseValues(
  schema: StructuralSchema | undefined,
  value: unknown,
  path: string,
): Generator<{ path: string; text: string }> {
  if (schema === undefined || !hasDateTimes(schema)) return;
  if (typeof value === 'string') {
    if (isDateTime(schema) && !rfc3339.test(value)) yield { path, text: value };
  } else if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) yield* looseValues(schema.items, item, `${path}[${index}]`);
  } else if (isRecord(value)) {
    for (const name of Object.keys(value)) yield* looseValues(memberSchema(schema, name), value[name], childPath(path, name));
  }
}

const checkedSchemas = new WeakMap<StructuralSchema, boolean>();

function hasDateTimes(schema: StructuralSchema): boolean {
  let result = checkedSchemas.get(schema);
  if (result === undefined) {
    const children = [schema.items, additionalSchema(schema), ...Object.values(schema.properties ?? {})];
    result = isDateTime(schema) || children.some((child) => child !== undefined && hasDateTimes(child));
    checkedSchemas.set(schema, result);
  }
  return result;
}

function isDateTime({ format }: StructuralSchema): boolean {
  return format?.replaceAll('-', '') === 'datetime';
}
