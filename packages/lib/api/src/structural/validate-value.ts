import { type FieldError, fieldErrorsMax, invalid, required, tooMany } from '../errors/field-error.js';
import { isNumber, isRecord } from '../json.js';
import { isUnchanged, listMapKey } from './is-unchanged.js';
import { checkEnum, checkNumber, checkString, checkType, type ValueLocation } from './scalar-rules.js';
import { additionalSchema, childPath, propertySchema, type StructuralSchema } from './structural-schema.js';
import { mergeResults, resultOf, type ValueResult } from './value-result.js';

export interface ValidateOptions {
  /** The value's field path if it is not the whole object, such as `status`. */
  readonly field?: string;
  /**
   * The value before an update. Unchanged values are not revalidated, so that a stricter schema
   * does not block unrelated changes (KEP-4008, validation ratcheting).
   */
  readonly old?: unknown;
}

/**
 * Validates a value against the OpenAPI keywords: types, ranges, lengths, patterns, formats, enums,
 * required fields and logical junctors. CEL rules and list types are checked elsewhere.
 */
export function validateValue(schema: StructuralSchema, value: unknown, options: ValidateOptions = {}): readonly FieldError[] {
  const field = options.field ?? '';
  return validateNode(schema, value, options.old, { field, path: '', whole: field === '' ? '<nil>' : field }).errors;
}

function validateNode(schema: StructuralSchema, value: unknown, old: unknown, place: ValueLocation): ValueResult {
  if (old !== undefined && isUnchanged(schema, value, old)) return resultOf([]);
  const results = [resultOf(checkType(schema, value, place))];
  if (value !== null) {
    results.push(validateJunctors(schema, value, old, place));
    if (typeof value === 'string') results.push(resultOf(checkString(schema, value, place)));
    if (isNumber(value)) results.push(resultOf(checkNumber(schema, value, place)));
    if (Array.isArray(value)) results.push(validateList(schema, value, old, place));
  }
  if (schema.enum !== undefined) results.push(resultOf(checkEnum(schema, value, place)));
  if (isRecord(value)) results.push(validateObject(schema, value, old, place));
  return mergeResults(results);
}

function validateList(schema: StructuralSchema, items: readonly unknown[], old: unknown, place: ValueLocation): ValueResult {
  const { field, path } = place;
  const { items: itemSchema, minItems, maxItems } = schema;
  const results: ValueResult[] = [];
  if (itemSchema !== undefined) {
    const before = counterparts(schema, old);
    let errors = 0;
    for (const [index, item] of items.entries()) {
      const at = { ...place, field: `${field}[${index}]`, path: `${path}[${index}]` };
      const result = validateNode(itemSchema, item, before?.get(listMapKey(schema, item)), at);
      results.push(result);
      errors += result.errors.length;
      if (errors >= fieldErrorsMax) break;
    }
  }
  if (minItems !== undefined && items.length < minItems) {
    results.push(resultOf([invalid(field, items.length, `${path} in body should have at least ${minItems} items`)]));
  }
  if (maxItems !== undefined && items.length > maxItems) {
    results.push(resultOf([tooMany(field, items.length, maxItems)]));
  }
  return mergeResults(results);
}

/**
 * Indexes the old list's items by key, for ratcheting. Only the items of a map list can be
 * correlated with new ones.
 */
function counterparts(schema: StructuralSchema, old: unknown): ReadonlyMap<string | undefined, unknown> | undefined {
  if (schema['x-kubernetes-list-type'] !== 'map' || !Array.isArray(old)) return undefined;
  // Insert the items in reverse order, so that the map keeps the first of two with the same key.
  return new Map(
    old
      .filter(isRecord)
      .map((item) => [listMapKey(schema, item), item] as const)
      .reverse(),
  );
}

function validateObject(
  schema: StructuralSchema,
  value: Record<string, unknown>,
  old: unknown,
  place: ValueLocation,
): ValueResult {
  const { field, path } = place;
  const { minProperties, maxProperties } = schema;
  const results: ValueResult[] = [];
  const names = Object.keys(value);

  if (minProperties !== undefined && names.length < minProperties) {
    results.push(resultOf([invalid(field, names.length, `${path} in body should have at least ${minProperties} properties`)]));
  }
  if (maxProperties !== undefined && names.length > maxProperties) {
    results.push(resultOf([tooMany(field, names.length, maxProperties)]));
  }

  for (const name of names) {
    const property = propertySchema(schema, name);
    const member = property ?? additionalSchema(schema);
    const at = {
      ...place,
      field: childPath(field, name),
      path: property === undefined ? `${path}.${name}` : childPath(path, name),
    };
    const before = isRecord(old) && Object.hasOwn(old, name) ? old[name] : undefined;
    if (member !== undefined) results.push(validateNode(member, value[name], before, at));
    else if (schema.additionalProperties === false) {
      results.push(resultOf([invalid(field, name, `${at.path} in body is a forbidden property`)]));
    }
  }

  const missing = (schema.required ?? []).filter((name) => !Object.hasOwn(value, name));
  results.push(resultOf(missing.map((name) => required(childPath(field, name)))));
  return mergeResults(results);
}

/**
 * Validates allOf, anyOf, oneOf and not. Their summary errors are reported on the root value. Only
 * allOf is ratcheted: in the others, an unchanged field would match every alternative.
 */
function validateJunctors(schema: StructuralSchema, value: unknown, old: unknown, place: ValueLocation): ValueResult {
  const { allOf = [], anyOf = [], oneOf = [], not } = schema;
  const results: ValueResult[] = [];
  const whole = (detail: string) => results.push(resultOf([invalid(place.whole, '', `${JSON.stringify(place.path)} ${detail}`)]));

  if (anyOf.length > 0) {
    const judged = anyOf.map((alternative) => validateNode(alternative, value, undefined, place));
    if (!judged.some(isValid)) {
      whole('must validate at least one schema (anyOf)');
      results.push(...furthest(judged));
    }
  }

  if (oneOf.length > 0) {
    const judged = oneOf.map((alternative) => validateNode(alternative, value, undefined, place));
    const valid = judged.filter(isValid).length;
    if (valid !== 1) {
      const found = valid === 0 ? 'Found none valid' : `Found ${valid} valid alternatives`;
      whole(`must validate one and only one schema (oneOf). ${found}`);
      if (valid === 0) results.push(...furthest(judged));
    }
  }

  if (allOf.length > 0) {
    const judged = allOf.map((part) => validateNode(part, value, old, place));
    results.push(...judged);
    if (!judged.every(isValid)) {
      whole(`must validate all the schemas (allOf)${judged.some(isValid) ? '' : '. None validated'}`);
    }
  }

  if (not !== undefined && isValid(validateNode(not, value, undefined, place))) whole('must not validate the schema (not)');
  return mergeResults(results);
}

function isValid(result: ValueResult): boolean {
  return result.errors.length === 0;
}

/**
 * Among failed anyOf or oneOf alternatives, selects the one that passed the most checks. Its errors are the
 * ones reported.
 */
function furthest(results: readonly ValueResult[]): readonly ValueResult[] {
  const [first, ...others] = results;
  if (first === undefined) return [];
  return [others.reduce((best, result) => (result.matches > best.matches ? result : best), first)];
}
