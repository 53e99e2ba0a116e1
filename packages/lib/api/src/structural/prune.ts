import { isRecord } from '../json.js';
import { additionalSchema, childPath, metaFields, propertySchema, type StructuralSchema } from './structural-schema.js';

/**
 * Prunes unknown fields, except under x-kubernetes-preserve-unknown-fields.
 * @param value a custom resource, modified in place
 * @returns the pruned paths, such as `spec.imag` and `spec.list[0].x`
 */
export function pruneObject(value: Record<string, unknown>, schema: StructuralSchema): readonly string[] {
  const unknown: string[] = [];
  prune(value, asResource(schema), '', unknown);
  return reportedPaths(unknown).sort();
}

/** Like `pruneObject`, for a value that is not a whole resource, such as a default. */
export function pruneValue(value: unknown, schema: StructuralSchema): readonly string[] {
  const unknown: string[] = [];
  prune(value, schema, '', unknown);
  return reportedPaths(unknown).sort();
}

const reportedCharactersMax = 1024 * 1024;

/**
 * Returns the first paths, up to a total length. Paths share their prefixes in memory until they
 * are compared or printed; many fields below a long map key would then take gigabytes.
 */
export function reportedPaths(paths: readonly string[]): string[] {
  let characters = 0;
  return paths.filter((path) => {
    const fits = characters < reportedCharactersMax;
    characters += path.length;
    return fits;
  });
}

/**
 * Treats the root as an embedded resource, so that apiVersion, kind and metadata are not pruned.
 */
function asResource(schema: StructuralSchema): StructuralSchema {
  return schema['x-kubernetes-embedded-resource'] === true ? schema : { ...schema, 'x-kubernetes-embedded-resource': true };
}

function prune(value: unknown, schema: StructuralSchema | undefined, path: string, unknown: string[]): void {
  const keeps = schema?.['x-kubernetes-preserve-unknown-fields'] === true;
  if (Array.isArray(value)) {
    value.forEach((item, index) => {
      // The items of a list inherit its x-kubernetes-preserve-unknown-fields. Properties that the
      // item schema declares are still pruned.
      if (keeps && schema.items === undefined) return;
      prune(item, keeps ? preserving(schema.items) : schema?.items, `${path}[${index}]`, unknown);
    });
    return;
  }
  if (!isRecord(value)) return;
  for (const name of Object.keys(value)) {
    if (schema?.['x-kubernetes-embedded-resource'] === true && metaFields.has(name)) continue;
    const property = propertySchema(schema, name);
    const at = childPath(path, name);
    if (property !== undefined) prune(value[name], property, at, unknown);
    // With `false`, validation rejects the field.
    else if (typeof schema?.additionalProperties === 'boolean') continue;
    else if (additionalSchema(schema) !== undefined) prune(value[name], additionalSchema(schema), at, unknown);
    else if (!keeps) {
      unknown.push(at);
      delete value[name];
    }
  }
}

function preserving(schema: StructuralSchema | undefined): StructuralSchema | undefined {
  return schema === undefined ? undefined : { ...schema, 'x-kubernetes-preserve-unknown-fields': true };
}
