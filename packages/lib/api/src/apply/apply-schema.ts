/**
 * The merge schema of server-side apply: which values are atomic and which are owned per field or
 * item. Built from a built-in model and its list rules, or from a structural schema with
 * x-kubernetes-* extensions.
 */
export type ApplySchema = ScalarSchema | MapSchema | ListSchema | UntypedSchema;

export interface ScalarSchema {
  readonly kind: 'scalar';
  /** The scalar's type. `untyped` accepts any scalar, such as an int-or-string. */
  readonly type: 'string' | 'numeric' | 'boolean' | 'untyped';
}

/** The apply schema of a JSON object with declared fields (a struct), arbitrary keys (a map), or both. */
export interface MapSchema {
  readonly kind: 'map';
  /** Whether the map is owned and replaced as a whole. */
  readonly atomic: boolean;
  /** Returns the schema of a declared field, or undefined for any other name. */
  field(name: string): ApplySchema | undefined;
  /** The schema of undeclared keys; undefined if they are not allowed. */
  readonly items: ApplySchema | undefined;
  /**
   * Fields that Go serializes as null when unset. Setting one adds only its contents to the
   * manager's field set.
   */
  readonly nulls?: ReadonlySet<string>;
}

export interface ListSchema {
  readonly kind: 'list';
  /** How the list is merged: `atomic` as a whole, `set` per scalar item, and `map` per item identified by `keys`. */
  readonly listType: 'atomic' | 'set' | 'map';
  readonly keys: readonly string[];
  /** Default values for keys that an item omits, such as `{ protocol: 'TCP' }`. */
  readonly keyDefaults: Readonly<Record<string, unknown>>;
  readonly items: ApplySchema;
}

/** The apply schema of a value that may be any JSON. */
export interface UntypedSchema {
  readonly kind: 'untyped';
  /** If true, the value is owned and replaced as a whole. If false, nested maps are merged key by key. */
  readonly atomic: boolean;
  /** The schemas that apply if the value is an object or a list, for a CRD field that has `properties` or `items` but no `type`. */
  readonly map?: MapSchema;
  readonly list?: ListSchema;
}

export const untypedScalar: ScalarSchema = { kind: 'scalar', type: 'untyped' };
export const atomicUntyped: UntypedSchema = { kind: 'untyped', atomic: true };
export const granularUntyped: UntypedSchema = { kind: 'untyped', atomic: false };

const atomicMapOfAny: MapSchema = { kind: 'map', atomic: true, field: () => undefined, items: atomicUntyped };
const granularMapOfAny: MapSchema = { kind: 'map', atomic: false, field: () => undefined, items: granularUntyped };
const listOfAny: ListSchema = { kind: 'list', listType: 'atomic', keys: [], keyDefaults: {}, items: atomicUntyped };

/** Deduces a concrete schema from the value if `schema` is untyped. */
export function deduceSchema(schema: ApplySchema, value: unknown): Exclude<ApplySchema, UntypedSchema> {
  if (schema.kind !== 'untyped') return schema;
  if (Array.isArray(value)) return schema.list ?? listOfAny;
  if (typeof value !== 'object' || value === null) return untypedScalar;
  return schema.map ?? (schema.atomic ? atomicMapOfAny : granularMapOfAny);
}

export function fieldSchema(schema: MapSchema, name: string): ApplySchema {
  return schema.field(name) ?? schema.items ?? granularUntyped;
}
