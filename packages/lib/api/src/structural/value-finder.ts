import { isRecord } from '../json.js';
import { additionalSchema, childPath, fieldSchema, type StructuralSchema } from './structural-schema.js';

interface FoundValue {
  readonly path: string;
  readonly value: unknown;
  readonly schema: StructuralSchema;
}

/** Returns a function that finds an object's values whose schemas match. It skips the parts of a schema that have no match. */
export function valueFinder(
  matches: (schema: StructuralSchema) => boolean,
): (schema: StructuralSchema, object: unknown) => FoundValue[] {
  const checked = new WeakMap<StructuralSchema, boolean>();

  function hasMatch(schema: StructuralSchema | undefined): boolean {
    if (schema === undefined) return false;
    let result = checked.get(schema);
    if (result === undefined) {
      result =
        matches(schema) || [schema.items, additionalSchema(schema), ...Object.values(schema.properties ?? {})].some(hasMatch);
      checked.set(schema, result);
    }
    return result;
  }

  function* find(schema: StructuralSchema | undefined, value: unknown, path: string): Generator<FoundValue> {
    if (schema === undefined || !hasMatch(schema)) return;
    if (matches(schema)) yield { path, value, schema };
    if (Array.isArray(value)) {
      for (const [index, item] of value.entries()) yield* find(schema.items, item, `${path}[${index}]`);
    } else if (isRecord(value)) {
      for (const name of Object.keys(value)) yield* find(fieldSchema(schema, name), value[name], childPath(path, name));
    }
  }

  return (schema, object) => [...find(schema, object, '')];
}
