import { type ApplySchema, deduceSchema, fieldSchema, granularUntyped } from './apply-schema.js';
import { type FieldSet, isMember, nodeOf, selfKey } from './field-set.js';

/**
 * Adds to the set every declared struct field that has a descendant in it. No manager owns a struct
 * itself, but it must be pruned once all its fields are.
 */
export function withNamedFields(declared: ApplySchema, set: FieldSet): FieldSet {
  const result: Record<string, FieldSet> = {};
  for (const element in set) {
    const node = set[element];
    if (element === selfKey || node === undefined) continue;
    const name = element.startsWith('f:') ? element.slice(2) : undefined;
    const schema = deduceSchema(declared, name === undefined ? [] : {});
    const isNamed = name !== undefined && schema.kind === 'map' && schema.field(name) !== undefined;
    const below = withNamedFields(schemaBelow(schema, name), node);
    const kept = nodeOf(below, isNamed || isMember(node));
    if (kept !== undefined) result[element] = kept;
  }
  return result;
}

function schemaBelow(schema: ApplySchema, name: string | undefined): ApplySchema {
  if (schema.kind === 'map' && name !== undefined) return fieldSchema(schema, name);
  return schema.kind === 'list' ? schema.items : granularUntyped;
}
