import { cloneJson, isRecord, setOwnProperty } from '../json.js';
import { decodeEmbedded } from './decode-embedded.js';
import { additionalSchema, fieldSchema, type StructuralSchema } from './structural-schema.js';

/**
 * Applies the schema's defaults recursively, also inside defaulted values. A null in a non-nullable
 * field counts as missing.
 * @param value modified in place
 */
export function applySchemaDefaults(value: unknown, schema: StructuralSchema | undefined): void {
  if (schema === undefined) return;
  if (Array.isArray(value)) {
    value.forEach((item, index) => {
      if (isForbiddenNull(item, schema.items)) value[index] = cloneJson(schema.items?.default ?? null);
      applySchemaDefaults(value[index], schema.items);
    });
  } else if (isRecord(value)) {
    defaultMembers(value, schema);
  }
}

function defaultMembers(value: Record<string, unknown>, schema: StructuralSchema): void {
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    if (property.default === undefined || property.default === null) continue;
    if (!Object.hasOwn(value, name) || isForbiddenNull(value[name], property)) {
      const defaulted = { [name]: cloneJson(property.default) };
      // A default may have unknown fields in the metadata of an embedded resource.
      if (typeof property.default === 'object') decodeEmbedded(defaulted, schema, '', []);
      setOwnProperty(value, name, defaulted[name]);
    }
  }
  for (const name of Object.keys(value)) {
    const additional = additionalSchema(schema);
    if (additional !== undefined && isForbiddenNull(value[name], additional)) {
      setOwnProperty(value, name, cloneJson(additional.default ?? null));
    }
    applySchemaDefaults(value[name], fieldSchema(schema, name));
  }
}

/** Removes nulls from fields that are not nullable and have no default. */
export function dropForbiddenNulls(value: unknown, schema: StructuralSchema | undefined): void {
  if (Array.isArray(value)) for (const item of value) dropForbiddenNulls(item, schema?.items);
  if (!isRecord(value)) return;
  for (const name of Object.keys(value)) {
    const member = fieldSchema(schema, name);
    if (isForbiddenNull(value[name], member) && (member?.default ?? null) === null) delete value[name];
    else dropForbiddenNulls(value[name], member);
  }
}

function isForbiddenNull(value: unknown, schema: StructuralSchema | undefined): boolean {
  return value === null && schema !== undefined && schema.nullable !== true;
}
